#pragma once

#include "functions/json/path/evaluator.h"
#include "functions/json/prefetch_document.h"
#include "types/vector.h"

namespace aerolith {

/// Provides the PathEvaluator for each row of a batch, with the row's path and variables. If they are constant, the
/// evaluator is prepared only once. The argument vectors must outlive this object.
class PathCalls {
  public:
    /// Prepares calls of the jsonb_path_* functions and of the operators @? and @@. `arguments` are the document and
    /// the path, followed, for functions only, by the variables and `silent`. `with_zones` allows conversions that need
    /// a time zone.
    PathCalls(EvalContext& context, std::span<const Vector> arguments, bool with_zones);
    /// Prepares calls of the SQL/JSON query functions. `names` and `values` are the variables of the PASSING clause.
    PathCalls(EvalContext& context, const Vector& path, std::span<const std::string> names,
              std::span<const Vector> values, bool silent);
    PathCalls(const PathCalls&) = delete;

    /// Returns the evaluator for `row`, which is valid until the next call.
    /// REQUIRES: no argument is NULL in `row`, except for PASSING values.
    Result<PathEvaluator*> of_row(std::size_t row) {
        if (!is_constant_ || !evaluator_) TRY(prepare(row));
        return &*evaluator_;
    }
    bool is_silent() const { return options_.silent; }

  private:
    Status prepare(std::size_t row);

    EvalContext& context_;
    const Vector& paths_;
    std::span<const std::string> names_;
    std::span<const Vector> values_;
    const bool is_constant_;
    PathOptions options_;
    std::vector<std::string> passed_bytes_;
    std::vector<PathVariable> passed_;
    std::shared_ptr<const CompiledPath> path_;
    std::optional<PathEvaluator> evaluator_;
};

/// Returns true if `bytes` points into the memory of `document`.
bool is_part_of(std::string_view bytes, JsonbView document);
/// Returns `item` as jsonb for storing in `out`. An item that points into `document` is not copied, so `out` must keep
/// `document` alive.
std::string_view keep_item(const PathItem& item, JsonbView document, Vector& out);

}  // namespace aerolith
