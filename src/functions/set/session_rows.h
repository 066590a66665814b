#pragma once

#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

/// A SetSource backed by EvalContext::catalog_function(). Called with the SQL arguments alone, the function `name`
/// returns the number of rows. Called with a row index and a column index appended, it returns the value of that cell.
template <FunctionName name>
class SessionRows final : public SetSource {
  public:
    static Result<std::unique_ptr<SetSource>> open(EvalContext&, std::span<const Value> arguments) {
        auto rows = std::make_unique<SessionRows>();
        rows->arguments_.assign(arguments.begin(), arguments.end());
        return std::unique_ptr<SetSource>(std::move(rows));
    }

    Status next(EvalContext& context, Chunk& out) override {
        const Value count = TRY(context.catalog_function(name.value, arguments_));
        for (out.size = 0; given_ < count.as<std::int64_t>() && out.size < kVectorSize;
             ++given_, ++out.size) {
            std::int64_t number = 0;
            for (Vector& column : out.columns) {
                std::vector<Value> place = arguments_;
                place.insert(place.end(), {Value::int8(given_), Value::int8(number++)});
                const Value value = TRY(context.catalog_function(name.value, place));
                if (value.is_null())
                    column.set_null(out.size);
                else
                    column.set_value(out.size, value);
            }
        }
        return {};
    }

  private:
    std::vector<Value> arguments_;
    std::int64_t given_ = 0;
};

}  // namespace aerolith
