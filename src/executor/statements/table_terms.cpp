#include "executor/statements/table_terms.h"

#include <thread>

#include "executor/inverted/row_terms.h"
#include "executor/parallel/run_parts.h"
#include "executor/parallel/worker_eval.h"
#include "executor/statements/table_rewrite.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

/// What one thread has of its own.
class TermGatherer {
  public:
    TermGatherer(const RelationPtr& table, const IndexDescriptor& index,
                 const ExecContext& statement, EvalContext& eval, std::size_t memory)
        : table_(table),
          exec_{statement.transaction, statement.snapshot, eval, statement.row_ids, statement.temp},
          format_(table_format(table)),
          computed_(table, exec_),
          terms_({*format_, computed_, exec_}, index),
          run_(std::make_unique<RunBuilder>(memory)) {
        exec_.catalog = statement.catalog;
    }

    bool runs_anywhere(const IndexDescriptor& index) { return computed_.runs_anywhere(index); }

    Status gather(const KeySpan& span, const std::function<void(std::size_t rows)>& count) {
        TRY(scan_rows(table_, span, exec_.snapshot, exec_.transaction, exec_.eval,
                      [&](const Chunk& rows, const std::string_view* keys) -> Status {
                          count(rows.size);
                          for (std::size_t row = 0; row < rows.size; ++row) {
                              TRY(terms_.read({rows, row, keys[row]}, list_));
                              run_->add(list_, posted_row(keys[row]));
                          }
                          return {};
                      }));
        run_->end_piece();
        return {};
    }
    std::unique_ptr<RunBuilder> take() { return std::move(run_); }

  private:
    const RelationPtr& table_;
    ExecContext exec_;
    const TableFormatPtr format_;
    IndexKeys computed_;
    RowTerms terms_;
    TermList list_;
    std::unique_ptr<RunBuilder> run_;
};

}  // namespace

Crew maintenance_crew(const RelationDescriptor& table, StatementContext& context) {
    EvalContext& eval = context.eval();
    if (context.stored_bytes(table) < number_setting(eval, "min_parallel_table_scan_size"))
        return {};
    const auto more =
        static_cast<std::size_t>(number_setting(eval, "max_parallel_maintenance_workers"));
    return {&context.workers(),
            std::min<std::size_t>(1 + more, std::max(2u, std::thread::hardware_concurrency())),
            context.make_exec_context()->use};
}

Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job) {
    constexpr std::size_t kPartsPerThread = 8;
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    exec->snapshot = snapshot;
    const KeySpan all = KeySpan::of_prefix(index_prefix(table->storage));
    const std::size_t threads = maintenance_crew(*table, context).threads;
    std::mutex job_mutex;
    auto count = [&](std::size_t rows) {
        std::lock_guard lock(job_mutex);
        job.advance(rows);
    };
    std::atomic<bool> stop{false};
    WorkerEval eval(context.eval(), stop);
    std::deque<TermGatherer> workers;
    while (threads > 1 && workers.size() < threads) {
        workers.emplace_back(table, index, *exec, eval,
                             RunBuilder::memory_of(context.eval(), threads));
        if (!workers.back().runs_anywhere(index)) break;
    }
    if (workers.size() < threads) {
        TermGatherer alone(table, index, *exec, context.eval(),
                           RunBuilder::memory_of(context.eval()));
        TRY(alone.gather(all, count));
        return alone.take();
    }
    const std::vector<KeySpan> parts =
        TRY(context.transaction().divide(all, threads * kPartsPerThread));
    TRY(run_parts_on(context.workers(), threads, parts.size(), *exec->use, stop,
                     [&](std::size_t thread, std::size_t part) {
                         return workers[thread].gather(parts[part], count);
                     }));
    auto run = std::make_unique<RunBuilder>(0);
    for (TermGatherer& worker : workers) run->add(std::move(*worker.take()));
    return run;
}

}  // namespace aerolith
