#include "executor/expression/order_key_node.h"
#include "common/bytes.h"
#include "planner/logical/operator_order.h"

namespace aerolith {
namespace {

/// The path to a node of a binary search tree that is never rebalanced. Each number is a run of steps to the right
/// (positive) or left (negative), so sorted input has short paths.
class TreePath {
  public:
    /// Returns the path of a new node between two adjacent ones, each of which is null if it does not exist.
    static TreePath between(const TreePath* before, const TreePath* after) {
        if (!before && !after) return {};
        const bool goes_right = !after || (before && before->depth_ > after->depth_);
        TreePath path = goes_right ? *before : *after;
        if (path.runs_.empty() || (path.runs_.back() > 0) != goes_right) path.runs_.push_back(0);
        path.runs_.back() += goes_right ? 1 : -1;
        ++path.depth_;
        return path;
    }

    /// Returns bytes that sort in the order of the nodes.
    std::string key() const {
        constexpr std::uint32_t kZero = 1U << 31;
        std::string bytes;
        for (const std::int32_t run : runs_)
            append_big(bytes, kZero + static_cast<std::uint32_t>(run));
        append_big(bytes, kZero);
        return bytes;
    }

  private:
    std::vector<std::int32_t> runs_;
    std::size_t depth_ = 0;
};

/// Keeps the distinct values in order, and gives each new one a key between those of its neighbours.
class OrderKeyNode final : public Evaluator {
  public:
    OrderKeyNode(const Expr& call, ExecContext& context)
        : value_(make_evaluator(*call.children[0], context)),
          precedes_(make_evaluator(*call.children[1], context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        const Vector values = TRY(value_->evaluate(chunk));
        Vector keys({type_oid::kBytea}, std::max<std::size_t>(chunk.size, 1));
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            if (values.is_null(row)) {
                keys.set_null(row);
                continue;
            }
            const std::string key = TRY(key_of(values.value(row)));
            keys.set(row, Datum::of<std::string_view>(key));
        }
        return keys;
    }

  private:
    struct Entry {
        Value value;
        TreePath path;
    };
    using Block = std::vector<Entry>;
    static constexpr std::ptrdiff_t kMaxBlock = 256;

    Result<bool> precedes(const Value& left, const Value& right) {
        Chunk pair;
        pair.size = 1;
        for (const Value* value : {&left, &right}) pair.columns.push_back(Vector::constant(*value));
        const Vector truth = TRY(precedes_->evaluate(pair));
        if (truth.is_null(0))
            return Error(SqlState::kNullValueNotAllowed, "ordering operator returned NULL");
        return truth.at(0).as<bool>();
    }

    /// Returns the first of `count` positions whose value does not precede `value`. The standard algorithms need a
    /// comparison that neither fails nor contradicts itself.
    Result<std::size_t> search(std::size_t count, const Value& value, const auto& value_at) {
        std::size_t low = 0;
        while (low < count) {
            const std::size_t middle = (low + count) / 2;
            if (TRY(precedes(*value_at(middle), value)))
                low = middle + 1;
            else
                count = middle;
        }
        return low;
    }

    Result<std::string> key_of(Value value) {
        const auto last_of_block = [&](std::size_t i) { return &blocks_[i].back().value; };
        const std::size_t number = TRY(search(blocks_.size() - 1, value, last_of_block));
        Block& block = blocks_[number];
        const auto in_block = [&](std::size_t i) { return &block[i].value; };
        const std::size_t at = TRY(search(block.size(), value, in_block));
        const TreePath* after = at < block.size() ? &block[at].path : nullptr;
        if (after && !TRY(precedes(value, block[at].value))) return after->key();
        const TreePath* before = at > 0       ? &block[at - 1].path
                                 : number > 0 ? &blocks_[number - 1].back().path
                                              : nullptr;
        Entry entry{std::move(value), TreePath::between(before, after)};
        std::string key = entry.path.key();
        block.insert(block.begin() + static_cast<std::ptrdiff_t>(at), std::move(entry));
        if (std::ssize(block) == kMaxBlock) {
            Block upper(block.begin() + kMaxBlock / 2, block.end());
            block.resize(kMaxBlock / 2);
            blocks_.insert(blocks_.begin() + static_cast<std::ptrdiff_t>(number + 1),
                           std::move(upper));
        }
        return key;
    }

    EvaluatorPtr value_, precedes_;
    ExecContext& context_;
    std::vector<Block> blocks_ = std::vector<Block>(1);
};

class OrderOperandNode final : public Evaluator {
  public:
    explicit OrderOperandNode(std::size_t side) : side_(side) {}
    Result<Vector> evaluate(const Chunk& pair) override { return pair.columns[side_]; }

  private:
    std::size_t side_;
};

}  // namespace

EvaluatorPtr make_order_key_node(const Expr& call, ExecContext& context) {
    if (is_operator_order(call)) return std::make_unique<OrderKeyNode>(call, context);
    if (!is_generated_call(call, kOrderOperandFunction)) return nullptr;
    return std::make_unique<OrderOperandNode>(call.children[1]->value().as<std::int32_t>());
}

}  // namespace aerolith
