//! Finds import cycles between the modules of a crate.
//!
//! Every path in the source counts as an import, including paths in macros. Code under `#[cfg(test)]` does not count. The
//! children of each module form one graph together with that module's own file, and a directory stands for all files in it.
//! So two directories are in a cycle even if no two of their files are.

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The segments of a path. For a module, they start at the crate's root.
type Segments = Vec<String>;

/// The imports of one module's own file.
#[derive(Default)]
struct Module {
    /// All paths that the module mentions, as they are written.
    paths: Vec<Segments>,
    /// The paths that `use` declarations bring into scope, by their last segment.
    names: BTreeMap<String, Segments>,
}

/// The modules of a crate.
#[derive(Default)]
pub(crate) struct Crate(BTreeMap<Segments, Module>);

/// Whether the imports between a module's own file and the modules inside it count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Parents {
    Counted,
    Ignored,
}

/// An import that is part of a cycle.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Edge {
    pub(crate) from: String,
    pub(crate) to: String,
}

fn is_punct(token: Option<&TokenTree>, wanted: char) -> bool {
    matches!(token, Some(TokenTree::Punct(punct)) if punct.as_char() == wanted)
}

fn is_block(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace)
}

/// Reads the path or `use` tree at the start of `tokens`. Returns its paths and the number of tokens that it takes.
fn read_tree(tokens: &[TokenTree]) -> (Vec<Segments>, usize) {
    match tokens.first() {
        Some(TokenTree::Ident(name)) if is_punct(tokens.get(1), ':') && is_punct(tokens.get(2), ':') => {
            let (mut paths, length) = read_tree(&tokens[3..]);
            paths.iter_mut().for_each(|path| path.insert(0, name.to_string()));
            (paths, 3 + length)
        }
        Some(TokenTree::Ident(name)) => (vec![vec![name.to_string()]], 1),
        Some(token @ TokenTree::Group(group)) if is_block(token) => {
            let inner: Vec<_> = group.stream().into_iter().collect();
            let parts = inner.split(|token| is_punct(Some(token), ',')).filter(|part| !part.is_empty());
            (parts.flat_map(|part| read_tree(part).0).collect(), 1)
        }
        _ => (vec![Vec::new()], 0),
    }
}

impl Crate {
    /// Reads the crate whose `lib.rs` or `main.rs` is in `source`.
    pub(crate) fn read(source: &Path) -> Self {
        let mut this = Self::default();
        this.read_file(source, &[]);
        this
    }

    fn read_file(&mut self, source: &Path, module: &[String]) {
        let base = source.join(module.join("/"));
        let files = ["lib.rs", "main.rs", "mod.rs"].map(|name| base.join(name));
        let file = files.into_iter().find(|file| file.is_file()).unwrap_or_else(|| base.with_extension("rs"));
        let text =
            std::fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        self.scan(source, module, text.parse().unwrap());
    }

    fn scan(&mut self, source: &Path, module: &[String], stream: TokenStream) {
        self.0.entry(module.to_vec()).or_default();
        let tokens: Vec<_> = stream.into_iter().collect();
        let mut rest = &tokens[..];
        while !rest.is_empty() {
            rest = &rest[self.scan_next(source, module, rest)..];
        }
    }

    /// Handles the construct at the start of `tokens`, and returns the number of tokens that it takes.
    fn scan_next(&mut self, source: &Path, module: &[String], tokens: &[TokenTree]) -> usize {
        match tokens {
            [TokenTree::Group(attribute), ..] if attribute.to_string().replace(' ', "") == "[cfg(test)]" => {
                let is_end =
                    |token| is_block(token) || is_punct(Some(token), ';') || is_punct(Some(token), ',');
                tokens.iter().position(is_end).map_or(tokens.len(), |end| end + 1)
            }
            [TokenTree::Ident(word), TokenTree::Ident(name), body, ..] if word == "mod" => {
                let child = [module, &[name.to_string()]].concat();
                match body {
                    TokenTree::Group(body) => self.scan(source, &child, body.stream()),
                    _ => self.read_file(source, &child),
                }
                3
            }
            // The path in `pub(in crate::module)` is no import.
            [TokenTree::Ident(word), TokenTree::Group(_), ..] if word == "pub" => 2,
            [TokenTree::Ident(word), ..] => {
                let is_use = word == "use";
                let (paths, length) = read_tree(&tokens[usize::from(is_use)..]);
                let this = self.0.get_mut(module).unwrap();
                for path in paths.into_iter().filter(|path| path.len() > 1 || *path == ["super"]) {
                    if is_use {
                        this.names.insert(path[path.len() - 1].clone(), path.clone());
                    }
                    this.paths.push(path);
                }
                usize::from(is_use) + length
            }
            [TokenTree::Group(group), ..] => {
                self.scan(source, module, group.stream());
                1
            }
            _ => 1,
        }
    }

    /// Returns the module that defines the item at `path`, as `module` sees it. Re-exports are followed. A path into another
    /// crate gives `module` itself.
    fn resolve(&self, module: &[String], path: &[String]) -> Segments {
        let mut at = module.to_vec();
        for segment in path {
            match segment.as_str() {
                "crate" => at.clear(),
                "super" => drop(at.pop()),
                "self" => {}
                _ if self.0.contains_key(&[&at[..], std::slice::from_ref(segment)].concat()) => {
                    at.push(segment.clone());
                }
                name => {
                    let import = self.0[&at].names.get(name).filter(|_| at != module);
                    return import.map_or_else(|| at.clone(), |import| self.resolve(&at, import));
                }
            }
        }
        at
    }

    /// Returns the imports that are part of a cycle, at any depth.
    pub(crate) fn cycles(&self, parents: Parents) -> BTreeSet<Edge> {
        let mut graphs = BTreeMap::<&[String], BTreeSet<(Segments, Segments)>>::new();
        for (from, module) in &self.0 {
            for to in module.paths.iter().map(|path| self.resolve(from, path)).filter(|to| to != from) {
                let shared = from.iter().zip(&to).take_while(|(a, b)| a == b).count();
                if parents == Parents::Ignored && shared == from.len().min(to.len()) {
                    continue;
                }
                let sibling = |path: &[String]| path[..path.len().min(shared + 1)].to_vec();
                graphs.entry(&from[..shared]).or_default().insert((sibling(from), sibling(&to)));
            }
        }
        let name = |module: &Segments| if module.is_empty() { "crate".to_owned() } else { module.join("::") };
        let in_cycles =
            graphs.values().flat_map(|edges| edges.iter().filter(|(from, to)| reaches(edges, to, from)));
        in_cycles.map(|(from, to)| Edge { from: name(from), to: name(to) }).collect()
    }
}

fn reaches(edges: &BTreeSet<(Segments, Segments)>, start: &Segments, goal: &Segments) -> bool {
    let mut seen = BTreeSet::from([start]);
    let mut waiting = vec![start];
    while let Some(next) = waiting.pop() {
        waiting.extend(edges.iter().filter(|(from, to)| from == next && seen.insert(to)).map(|(_, to)| to));
    }
    seen.contains(goal)
}

#[test]
fn cycles_are_found_at_every_depth_and_in_every_form() {
    let cycles = |text: &str, parents| {
        let source = tempfile::tempdir().unwrap();
        std::fs::write(source.path().join("lib.rs"), text).unwrap();
        let edges = Crate::read(source.path()).cycles(parents);
        edges.iter().map(|edge| format!("{}>{}", edge.from, edge.to)).collect::<Vec<_>>().join(" ")
    };
    let cases = [
        (
            "mod a { use crate::b::B; } mod b { use super::{c::C, d}; } mod c { use crate::a; } mod d {}",
            "a>b b>c c>a",
        ),
        (
            "mod p { mod a { use super::b::B; } mod b { fn f() { m!(crate::p::a::A) } } }",
            "p::a>p::b p::b>p::a",
        ),
        ("mod p { use c::C; struct P; mod c { use super::P; } }", "p>p::c p::c>p"),
        ("mod p { use c::C; mod c { use super::*; } }", "p>p::c p::c>p"),
        (
            "mod a { mod x { use crate::b::x::X; } mod y {} } mod b { mod x {} mod y { use crate::a::y; } }",
            "a>b b>a",
        ),
        ("pub use a::A; mod a { use crate::b::B; } mod b { use crate::A; }", "a>b b>a"),
        ("mod a { use crate::b::B; } mod b { #[cfg(test)] mod tests { use crate::a::A; } }", ""),
        ("mod a { use crate::b::B; } mod b { /** crate::a */ const B: &str = \"crate::a::A\"; }", ""),
        ("mod p { use c::C; mod c { pub(super) struct C; } }", ""),
    ];
    for (text, expected) in cases {
        assert_eq!(cycles(text, Parents::Counted), expected, "{text}");
        let between_siblings = if expected == "p>p::c p::c>p" { "" } else { expected };
        assert_eq!(cycles(text, Parents::Ignored), between_siblings, "{text}");
    }
}
