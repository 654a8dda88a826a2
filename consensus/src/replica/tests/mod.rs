//! One replica, step by step: what goes in, and exactly what comes out. Names begin with the rule.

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
mod turnaround;
mod view_change;
