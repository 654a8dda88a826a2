//! Tests that step a single replica and assert its exact effects. Test names begin with the
//! protocol rule that they cover.

mod block_interval;
mod bounds;
mod decide;
mod decided;
mod epochs;
mod fixture;
mod hostile;
mod late;
mod new_view;
mod normal;
mod old_record;
mod outage;
mod primary;
mod recall;
mod restart;
mod rig;
mod rules;
mod seal;
mod suspect;
mod sync;
mod term_limit;
mod turnaround;
mod view_change;
