#include "executor/expression/nodes.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Casts an array by casting its elements in batches.
class ArrayCastNode final : public Evaluator {
  public:
    ArrayCastNode(const Expr& expr, ExecContext& context)
        : type_(expr.type),
          element_(expr.children[1]->type),
          array_(make_evaluator(*expr.children[0], context)),
          cast_(make_evaluator(*expr.children[1], context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        Vector arrays = TRY(array_->evaluate(chunk));
        const bool once = arrays.is_constant();
        Vector out(type_);
        std::string bytes;
        for (std::size_t row = 0; row < (once ? 1 : chunk.size); ++row) {
            if (arrays.is_null(row)) {
                out.set_null(row);
                continue;
            }
            bytes.clear();
            TRY(cast(ArrayView(arrays.at(row).as<std::string_view>()), bytes));
            out.data<std::string_view>()[row] = out.copy_bytes(bytes);
        }
        return once ? Vector::constant(out.value(0)) : out;
    }

  private:
    Status cast(const ArrayView& array, std::string& bytes) {
        ArrayBuilder builder(element_.oid);
        ArrayView::Cursor cursor = array.elements();
        for (bool more = cursor.next(); more;) {
            TRY(context_.eval.check_interrupts());
            Chunk batch;
            batch.columns.emplace_back(Type{array.element_type()});
            for (; more && batch.size < kVectorSize; more = cursor.next()) {
                if (cursor.is_null())
                    batch.columns[0].set_null(batch.size++);
                else
                    batch.columns[0].set(batch.size++, cursor.datum());
            }
            Vector values = TRY(cast_->evaluate(batch));
            for (std::size_t i = 0; i < batch.size; ++i) {
                if (values.is_null(i))
                    builder.add_null();
                else
                    builder.add(values.at(i));
            }
            if (builder.bytes() > kMaxArrayBytes) return array_too_large();
        }
        builder.finish(array.dimensions(), bytes);
        return {};
    }

    Type type_, element_;
    EvaluatorPtr array_, cast_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_array_cast_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<ArrayCastNode>(expr, context);
}

}  // namespace aerolith
