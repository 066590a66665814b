#include "runtime/io_counts.h"

#include <map>
#include <mutex>

#include "common/statement_meter.h"
#include "runtime/pacing.h"

namespace aerolith {
namespace {

IoCounts io_of_process;

/// The live StatementIo objects. Usually there are none, and `are_some` then avoids taking the mutex.
struct CountedStatements {
    std::atomic<bool> are_some{false};
    std::mutex mutex;
    std::map<StatementIo*, const StatementUse*> uses;
} counted_statements;

}  // namespace

IoCount& io_count(IoSource source, IoOperation operation) {
    return io_of_process.of(source, operation);
}

void count_io(IoSource source, IoOperation operation, std::uint64_t bytes, std::int64_t nanos) {
    io_count(source, operation).add(bytes, nanos);
    // Rows that are written count at their commit.
    if (source == IoSource::kTemporary ||
        (source == IoSource::kRows && operation == IoOperation::kRead))
        charge_statement_io(bytes);
    if (!counted_statements.are_some.load(std::memory_order_relaxed)) return;
    const StatementUse* running = StatementMeter::running_use();
    if (!running) return;
    const std::lock_guard lock(counted_statements.mutex);
    for (const auto& [io, use] : counted_statements.uses)
        if (use == running) io->counts.of(source, operation).add(bytes, nanos);
}

StatementIo::StatementIo() {
    const std::lock_guard lock(counted_statements.mutex);
    counted_statements.uses.emplace(this, StatementMeter::running_use());
    counted_statements.are_some.store(true, std::memory_order_relaxed);
}

StatementIo::~StatementIo() {
    const std::lock_guard lock(counted_statements.mutex);
    counted_statements.uses.erase(this);
    counted_statements.are_some.store(!counted_statements.uses.empty(), std::memory_order_relaxed);
}

}  // namespace aerolith
