#include "ddl/indexes/inverted_check.h"

#include <list>
#include <unordered_set>

#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/indexes/table_terms.h"
#include "executor/inverted/posting_reader.h"

namespace aerolith {
namespace {

/// Merges the postings of all parts of an index and compares them with the expected postings.
class PostingCheck {
  public:
    PostingCheck(const RelationDescriptor& table, const IndexDescriptor& index,
                 const PostingParts& parts, ExecContext& context)
        : table_(table),
          index_(index),
          exact_through_(std::min(parts.exact_through.value_or(context.snapshot.timestamp),
                                  context.snapshot.timestamp)),
          context_(context) {}

    Status open(const PostingPart& part) {
        if (!TRY(readers_.emplace_back(part, "", context_).next())) readers_.pop_back();
        return {};
    }

    Status expect(std::string_view term, std::string_view row) {
        if (TRY(pass_up_to(std::pair(term, row)))) return {};
        return differs("The index is missing a term of a row.");
    }
    Status expect_no_more() {
        TRY(pass_up_to(std::nullopt));
        return {};
    }

  private:
    using Posting = std::pair<std::string_view, std::string_view>;

    /// Advances all readers past `expected`. Returns true if any part contains it.
    Result<bool> pass_up_to(const std::optional<Posting>& expected) {
        bool is_there = false;
        for (auto reader = readers_.begin(); reader != readers_.end();) {
            const Posting found(reader->term(), reader->row());
            if (expected && found > *expected) {
                ++reader;
                continue;
            }
            if (found == expected)
                is_there = true;
            else
                TRY(check_left_over(found.second));
            if (!TRY(reader->next())) reader = readers_.erase(reader);
        }
        return is_there;
    }

    /// A run may keep a stale term of a row that changed after the run was built.
    Status check_left_over(std::string_view row) {
        // Check each row once: the lookup may be remote, and a row may have thousands of terms.
        if (!changed_rows_.emplace(row).second) return {};
        const LatestVersion latest =
            TRY(context_.transaction.latest(index_prefix(table_.storage) + std::string(row), row_));
        if (!latest.exists() || latest.source == LatestVersion::Source::kOwn ||
            latest.commit > exact_through_)
            return {};
        return differs("The index has an entry for a row that does not contain the term.");
    }

    Error differs(std::string how) const {
        return error(SqlState::kIndexCorrupted,
                     "index \"{}\" does not match the rows of table \"{}\"", index_.name,
                     table_.name)
            .detail(std::move(how))
            .hint("Please REINDEX it.");
    }

    const RelationDescriptor& table_;
    const IndexDescriptor& index_;
    const Timestamp exact_through_;
    ExecContext& context_;
    std::list<PostingReader> readers_;
    std::unordered_set<std::string> changed_rows_;
    RowBuffer row_;
};

}  // namespace

Status check_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context) {
    const ScopedRoleSwitch owner(table->owner, context);
    return run_as_job("index check", index.name, context.cancel_token(), [&](Job& job) -> Status {
        const LatestRowsSnapshot newest(context);
        const auto expected = TRY(gather_terms(table, index, newest.snapshot(), context, job));
        const std::unique_ptr<ExecContext> exec = context.make_exec_context();
        exec->snapshot = newest.snapshot();
        const PostingParts parts = TRY(PostingParts::read(index.storage, *exec));
        PostingCheck check(*table, index, parts, *exec);
        for (const PostingPart& part : parts.parts) TRY(check.open(part));
        TRY(expected->read(
            [&](std::string_view term, std::span<const std::string_view> rows) -> Status {
                for (std::string_view row : rows) TRY(check.expect(term, row));
                return {};
            }));
        return check.expect_no_more();
    });
}

}  // namespace aerolith
