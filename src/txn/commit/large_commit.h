#pragma once

#include "txn/commit/commit_pipeline.h"

namespace aerolith {

/// Commits a large transaction (CommitRequest::large_writes) in single-node mode. The rows are written as table files
/// while other transactions commit, and the log entry only names the files. The rows are thus written only once, and
/// applying the entry takes milliseconds. Can be cancelled until the entry is proposed.
Status commit_through_files(LockOwner& owner, CommitRequest request, MvccStore& store, CommitPipeline& pipeline);

}  // namespace aerolith
