// The settings with which `../reference.py` runs TypeDoc.
import { Converter } from "typedoc";

/** Removes inherited members, so that each is described only in its base class. */
function omitInherited({ converter }) {
  converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const member of Object.values(project.reflections)) {
      if (member.flags.isInherited) project.removeReflection(member);
    }
  });
}

export default {
  entryPoints: ["src/index.ts"],
  plugin: ["typedoc-plugin-markdown", omitInherited],
  readme: "none",
  logLevel: "Warn",
  treatWarningsAsErrors: true,
  // `npm pack` checks the types.
  skipErrorChecking: true,
  disableSources: true,
  excludeInternal: true,
  sort: ["source-order"],
  groupOrder: ["Properties", "Constructors", "*"],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  hidePageTitle: true,
  useCodeBlocks: true,
  expandObjects: true,
  expandParameters: true,
  parametersFormat: "table",
  classPropertiesFormat: "table",
  interfacePropertiesFormat: "table",
  typeDeclarationFormat: "table",
  typeDeclarationVisibility: "compact",
  tableColumnSettings: { hideDefaults: true, hideInherited: true, hideModifiers: true, hideOverrides: true },
};
