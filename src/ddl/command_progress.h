#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"

namespace aerolith {

class Job;
class StatementContext;
struct RelationDescriptor;

/// The pg_stat_progress_* view that shows a command.
enum class ProgressView : std::uint8_t { kAnalyze, kCluster, kCopy, kCreateIndex, kVacuum };

/// The progress of one running command, in the form that nodes exchange.
struct ProgressRecord {
    struct Counter {
        std::string column;
        std::int64_t value = 0;

        void fields(auto& archive) { archive(column, value); }
    };

    ProgressView view{};
    std::int32_t process_id = 0;
    Oid database = kInvalidOid, role = kInvalidOid, relation = kInvalidOid;
    std::string database_name;
    std::string command;  ///< value of the view's column `command`; empty if it has none
    std::string phase;    ///< for COPY, the value of the column `type`
    /// Numeric columns of the view. Those that are not listed are 0.
    std::vector<Counter> counters;

    void fields(auto& archive) {
        archive(view, process_id, database, role, relation, database_name, command, phase,
                counters);
    }
};

/// Shows the session's command in a pg_stat_progress_* view while this object lives. If the
/// session already has a row in that view, the outer command keeps it and this object does
/// nothing. The setters are thread-safe.
class CommandProgress {
  public:
    CommandProgress(ProgressView view, std::string_view command, Oid relation,
                    std::string_view phase, StatementContext& context);
    ~CommandProgress();
    CommandProgress(const CommandProgress&) = delete;
    CommandProgress& operator=(const CommandProgress&) = delete;

    void set_phase(std::string_view phase);
    /// Sets `column`, a numeric column of the view, to `value`.
    void set(std::string_view column, std::uint64_t value);
    void add(std::string_view column, std::uint64_t amount);

    /// Makes the view take this command's row counts from the progress of `job`.
    void follow(const Job& job);

    /// Makes the session's innermost command, if any, derive its row and block counts from `job`, which counts the rows
    /// of `table`.
    static void follow(const Job& job, const RelationDescriptor& table, StatementContext& context);
    /// Adds to a column of the session's row in `view`, if it has one.
    static void add_to(ProgressView view, std::string_view column, std::uint64_t amount,
                       StatementContext& context);
    /// Returns the commands of all sessions of this process.
    static std::vector<ProgressRecord> list();

  private:
    // All fields are guarded by the mutex of the global command list.
    ProgressRecord record_;
    std::uint64_t job_ = 0;     // number of the job that supplies the row counts, or 0 if none
    std::uint64_t blocks_ = 0;  // size of the job's table in blocks
};

}  // namespace aerolith
