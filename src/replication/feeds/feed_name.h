#pragma once

#include <functional>

#include "jobs/job_table.h"

namespace aerolith {

/// Returns the job number of the changefeed of `database` that has this name, has not ended, and runs as a role that
/// `may_control` accepts. Fails with 42704 if there is none.
Result<std::uint64_t> find_changefeed(std::string_view name, Oid database,
                                      const std::function<bool(Oid role)>& may_control,
                                      TransactionManager& transactions, CancelToken& cancel);

}  // namespace aerolith
