//! Scripted outages that no plan of the whole-program simulator contains.

mod all_restored;
mod consortium;
mod failed_views;
