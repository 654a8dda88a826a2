//! Declares a struct of Prometheus metrics, so that each metric's field, name and description are written in one place.

/// Declares a struct whose clones share their metrics, with a `Default` and a method `register`.
///
/// Each field has the form `field: Type as "name" in Unit = initial_value`, where the unit and the value are optional. Its doc
/// comment is the description that `/metrics` and `docs/reference/metrics.md` show. The fields after `unregistered` are ordinary
/// ones, which start with their default values. A metric appears in `/metrics` only after `register`.
macro_rules! metric_set {
    (
        $(#[$attribute:meta])*
        $set_visibility:vis struct $set:ident {
            $(
                $(#[doc = $help:literal])+
                $visibility:vis $field:ident: $kind:ty as $name:literal $(in $unit:ident)? $(= $initial:expr)?,
            )*
        }
        $(unregistered { $($(#[$other_attribute:meta])* $other_visibility:vis $other:ident: $other_kind:ty,)* })?
    ) => {
        $(#[$attribute])*
        #[derive(Clone, Debug)]
        $set_visibility struct $set {
            $($(#[doc = $help])+ $visibility $field: $kind,)*
            $($($(#[$other_attribute])* $other_visibility $other: $other_kind,)*)?
        }

        impl Default for $set {
            fn default() -> Self {
                Self { $($field: metric_set!(@value $($initial)?),)* $($($other: Default::default(),)*)? }
            }
        }

        impl $set {
            /// Registers the metrics in the order of their fields.
            pub(super) fn register(&self, registry: &mut prometheus_client::registry::Registry) {
                $(metric_set!(@register registry, $name, concat!($($help),+).trim(), self.$field.clone() $(, $unit)?);)*
            }
        }
    };
    (@value) => { Default::default() };
    (@value $initial:expr) => { $initial };
    (@register $registry:ident, $name:literal, $help:expr, $metric:expr) => { $registry.register($name, $help, $metric) };
    (@register $registry:ident, $name:literal, $help:expr, $metric:expr, $unit:ident) => {
        $registry.register_with_unit($name, $help, prometheus_client::registry::Unit::$unit, $metric)
    };
}

pub(super) use metric_set;
