#pragma once

#include "jobs/lasting_job.h"
#include "session/instance.h"

namespace aerolith {

class Backend;

/// Goes on with a job of any kind (list.cpp). REQUIRES: the session is like its origin, and in a transaction.
Status resume_job(LastingJob& job, Backend& session);

/// The same in a session of its own, which has no client: what it has to say goes to the log. Blocks its thread.
void run_in_session(LastingJob& job, Instance::Parts& node);

}  // namespace aerolith
