#pragma once

#include <optional>

#include "common/field_codec.h"
#include "planner/fragment/fragment.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// An expression kind that can be serialized, with its allowed number of children.
struct SerializableKind {
    ExprKind kind;
    std::size_t min_children, max_children;
};

/// Returns the allowed child counts for `kind`, or null if such expressions cannot be sent to another node.
const SerializableKind* serializable_kind(ExprKind kind);

/// Serializes plan fragments, the parts of a plan that are sent to other nodes. Functions such as serialize_payload()
/// list a node's fields once and work with both PlanWriter and PlanReader.
class PlanWriter : public BasicFieldWriter<PlanWriter> {
  public:
    void read_aggregates(const std::vector<ExprPtr>& calls) { write(calls); }
    void write_node(const PhysicalNode& node);
    void optional(const ExprPtr& expr) {
        write(expr != nullptr);
        if (expr) write(expr);
    }

    std::set<std::uint32_t> parameters;  ///< the indexes of those that the written expressions use
    const RuntimeConstants* constants = nullptr;  ///< written as their values

  private:
    friend BasicFieldWriter;
    using BasicFieldWriter::write;
    void write(const Type& type) { (*this)(type.oid, type.typmod); }
    void write(const Value& value);
    void write(const ExprPtr& expr);
    void write(const SortKey& key) { (*this)(key.expr, key.descending, key.nulls_first); }
    void write(const RelationPtr& relation);
    void write(const ScalarFunction* function);
    void write(const AggregateFunction* function);
    void write(const OperatorSpec* op) { write(op ? op->oid : kInvalidOid); }

    std::uint32_t joins_ = 0;
};

/// Deserializes plan fragments received from another node. Safe on arbitrary input: if the bytes are malformed,
/// finish() returns an error and the values read must not be used.
class PlanReader : public BasicFieldReader<PlanReader> {
  public:
    PlanReader(std::string_view bytes, const FindRelation& relations,
               const Catalog* catalog = nullptr)
        : BasicFieldReader(bytes), relations_(relations), catalog_(catalog) {}

    /// Fails with the error of a table lookup, or with 08P01 if the input is malformed or unread bytes remain.
    Status finish() {
        if (lookup_error_) return std::move(*lookup_error_);
        if (is_complete()) return {};
        return Error(SqlState::kProtocolViolation, "plan from another node is corrupt");
    }
    /// Sets the types of the input columns (slots) that the expressions read from now on may refer to.
    void set_input(const std::vector<Type>* types) { input_ = types; }
    void optional(ExprPtr& expr) {
        bool exists = false;
        read(exists);
        if (exists && !failed()) read(expr);
    }
    void read_aggregates(std::vector<ExprPtr>& calls) {
        reads_aggregates_ = true;
        read(calls);
        reads_aggregates_ = false;
    }

  private:
    static constexpr int kMaxDepth = 500;

    friend BasicFieldReader;
    using BasicFieldReader::read;
    void read(bool& value) {
        const auto byte = number<std::uint8_t>();
        if (byte > 1) fail();
        value = byte == 1;
    }
    void read(Type& type);
    void read(Value& value);
    void read(ExprPtr& expr);
    void read(SortKey& key) { (*this)(key.expr, key.descending, key.nulls_first); }
    void read(RelationPtr& relation);
    void read(PhysicalPtr& node);
    void read(const ScalarFunction*& function);
    void read(const AggregateFunction*& function);
    void read(const OperatorSpec*& op);
    const ScalarFunction* read_self_contained(Oid oid);

    const FindRelation& relations_;
    const Catalog* const catalog_;
    const std::vector<Type>* input_ = nullptr;
    std::optional<Error> lookup_error_;
    int depth_ = 0;
    bool reads_aggregates_ = false;
};

}  // namespace aerolith
