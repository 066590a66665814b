#pragma once

#include "functions/json/path/evaluator.h"
#include "functions/json/prefetch_document.h"
#include "types/vector.h"

namespace aerolith {

/// The path of a call over a batch of rows, with its variables. What is the same in all rows is
/// prepared once. The vectors outlive it.
class PathCalls {
  public:
    /// Of functions and operators. `arguments`: document and path, then variables and `silent`, which
    /// operators lack.
    PathCalls(EvalContext& context, std::span<const Vector> arguments, bool with_zones);
    /// Of SQL/JSON, where PASSING has the variables.
    PathCalls(EvalContext& context, const Vector& path, std::span<const std::string> names,
              std::span<const Vector> values, bool silent);
    PathCalls(const PathCalls&) = delete;

    /// REQUIRES: but for what is passed, nothing is NULL in the row.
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

bool is_part_of(std::string_view bytes, JsonbView document);
/// An item as jsonb in `out`, which keeps `document` alive: its parts are not copied.
std::string_view keep_item(const PathItem& item, JsonbView document, Vector& out);

}  // namespace aerolith
