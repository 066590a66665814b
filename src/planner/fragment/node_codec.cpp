#include "catalog/descriptor_codec.h"
#include "catalog/spatial/spatial_class.h"
#include "catalog/system_columns.h"
#include "functions/registry.h"
#include "planner/fragment/archive.h"
#include "planner/physical/colocation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

// The kind-specific fields of each plan node, after kind, types and children. `input` is the child's slot types.

/// Writes the slot and the length of each path, and then the steps of all paths.
void serialize_parts(PlanWriter& archive, const PhysicalScan& scan) {
    std::vector<std::uint32_t> slots, lengths;
    for (const auto& [slot, paths] : scan.parts)
        for (const DocumentPath& path : paths) {
            slots.push_back(static_cast<std::uint32_t>(slot));
            lengths.push_back(static_cast<std::uint32_t>(path.size()));
        }
    archive(slots, lengths);
    for (const auto& [slot, paths] : scan.parts)
        for (const DocumentPath& path : paths)
            for (const DocumentStep& step : path) archive(step.kind, step.operand->clone());
}

bool is_valid_step(DocumentStep::Kind kind, const Expr& operand) {
    using enum DocumentStep::Kind;
    const bool is_bytes = physical_of_type(operand.type.oid) == Physical::kBytes;
    return is_plain_operand(operand) && kind <= kSubstring &&
           (kind >= kPresence || is_bytes ||
            (kind == kMember && operand.type.oid == type_oid::kInt4));
}

void serialize_parts(PlanReader& archive, PhysicalScan& scan) {
    std::vector<std::uint32_t> slots, lengths;
    archive(slots, lengths);
    if (slots.size() != lengths.size() ||
        std::ranges::any_of(slots, [&](std::uint32_t slot) { return slot >= scan.output.size(); }))
        archive.fail();
    for (std::size_t i = 0; i < slots.size() && !archive.failed(); ++i) {
        DocumentPath& path = scan.parts[slots[i]].emplace_back();
        while (path.size() < lengths[i]) {
            DocumentStep::Kind kind{};
            ExprPtr operand;
            archive(kind, operand);
            if (archive.failed() || !is_valid_step(kind, *operand)) return archive.fail();
            path.push_back({kind, std::move(operand)});
        }
    }
}

template <class Archive, class Scan>
void serialize_scan(Archive& archive, Scan& scan) {
    Oid index = scan.index ? scan.index->oid : kInvalidOid;
    archive(scan.table, index, scan.index_only, scan.output, scan.filter, scan.unread);
    serialize_parts(archive, scan);
    if constexpr (Archive::kReads) {
        scan.index = archive.failed() ? nullptr : scan.table->find_index(index);
        if ((index != kInvalidOid || scan.index_only) && !scan.index) archive.fail();
    }
}

template <class Archive, class Join>
void serialize_join(Archive& archive, Join& join, const std::vector<Type>& left,
                    const std::vector<Type>& right) {
    std::vector<Type> both = left;
    both.insert(both.end(), right.begin(), right.end());
    auto over = [&]([[maybe_unused]] const std::vector<Type>& input) {
        if constexpr (Archive::kReads) archive.set_input(&input);
    };
    archive(join.join, join.is_colocated, join.key_types);
    over(left);
    archive(join.left_keys);
    over(right);
    archive(join.right_keys);
    over(both);
    archive(join.conditions);
    bool is_spatial = join.spatial.has_value();
    archive(is_spatial);
    if (!is_spatial) return;
    if constexpr (Archive::kReads) join.spatial.emplace();
    auto& [condition, operand, test, is_operand_left, has_radius] = *join.spatial;
    archive(condition, operand, test, is_operand_left, has_radius);
}

template <class Archive, class Rows>
void serialize_set_function(Archive& archive, Rows& node) {
    if constexpr (Archive::kReads) {
        SetFunctionItem& item = node.items.emplace_back();
        Oid function = kInvalidOid;
        archive(function, item.arguments, node.ordinality);
        item.function = Registry::instance().set(function);
        for (std::size_t i = node.child().types.size(); i + node.ordinality < node.types.size();
             ++i)
            item.columns.push_back({.type = node.types[i]});
    } else {
        archive(node.items[0].function->spec->oid, node.items[0].arguments, node.ordinality);
    }
}

bool same_form(const std::vector<Type>& types, const std::vector<Type>& others) {
    return std::ranges::equal(types, others, [](const Type& one, const Type& other) {
        return physical_of_type(one.oid) == physical_of_type(other.oid);
    });
}

std::vector<Type> types_of(const std::vector<ExprPtr>& exprs) {
    std::vector<Type> types;
    types.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) types.push_back(expr->type);
    return types;
}

bool is_valid_scan(const PhysicalScan& scan) {
    if (scan.output.size() != scan.types.size()) return false;
    for (std::size_t i = 0; i < scan.output.size(); ++i) {
        const Physical physical = physical_of_type(scan.types[i].oid);
        if (scan.output[i] == kRowKeyColumn) {
            if (physical != Physical::kBytes) return false;
            continue;
        }
        if (scan.output[i] < 0) {
            if (scan.output[i] < kTableOidColumn ||
                physical != physical_of_type(system_column(scan.output[i]).type))
                return false;
            continue;
        }
        auto column =
            std::ranges::find(scan.table->columns, scan.output[i], &ColumnDescriptor::number);
        if (column == scan.table->columns.end() || column->dropped ||
            physical_of_type(column->type.oid) != physical)
            return false;
    }
    return true;
}

bool is_valid_key_list(const std::vector<ExprPtr>& keys, const std::vector<Oid>& types) {
    return keys.size() == types.size() && !keys.empty() &&
           std::ranges::all_of(types, [](Oid type) { return find_type(type) != nullptr; });
}

bool is_valid_spatial_join(const PhysicalHashJoin& join) {
    const SpatialCondition& spatial = *join.spatial;
    if (spatial.condition >= join.conditions.size() || spatial.operand > 1 ||
        spatial.test >= SpatialTest::kLeft || !join.left_keys.empty() || !join.right_keys.empty() ||
        !join.key_types.empty() || join.is_colocated || join.is_partitioned())
        return false;
    const std::vector<ExprPtr>& arguments = join.conditions[spatial.condition]->children;
    return arguments.size() >= 2U + spatial.has_radius &&
           is_spatial_operand(arguments[1 - spatial.operand]->type.oid,
                              arguments[spatial.operand]->type.oid) &&
           (!spatial.has_radius || arguments[2]->type.oid == type_oid::kFloat8);
}

bool is_valid_join(const PhysicalHashJoin& join) {
    if (join.spatial ? !is_valid_spatial_join(join)
                     : !is_valid_key_list(join.left_keys, join.key_types) ||
                           !is_valid_key_list(join.right_keys, join.key_types))
        return false;
    if (join.is_colocated &&
        !(is_divisible_by_slots(join.child(0)) && is_divisible_by_slots(join.child(1))))
        return false;
    std::vector<Type> output = join.child(0).types;
    const std::vector<Type>& right = join.child(1).types;
    const bool keeps_right = keeps_unmatched_right(join.join);
    if (join.join == JoinKind::kInner || join.join == JoinKind::kLeft ||
        (keeps_right && (join.is_partitioned() || join.is_colocated)))
        output.insert(output.end(), right.begin(), right.end());
    else if (join.join != JoinKind::kSemi && join.join != JoinKind::kAnti)
        return false;
    return same_form(join.types, output);
}

/// Returns whether the node's declared output types match its inputs and expressions.
bool is_valid_node(const PhysicalNode& node) {
    switch (node.kind) {
        case PlanKind::kScan:
            return is_valid_scan(static_cast<const PhysicalScan&>(node));
        case PlanKind::kProject:
            return same_form(node.types, types_of(static_cast<const PhysicalProject&>(node).exprs));
        case PlanKind::kAggregate: {
            const auto& aggregate = static_cast<const PhysicalAggregate&>(node);
            std::vector<Type> types = types_of(aggregate.groups);
            for (const ExprPtr& call : aggregate.aggregates) types.push_back(call->type);
            return same_form(node.types, types);
        }
        case PlanKind::kHashJoin:
            return is_valid_join(static_cast<const PhysicalHashJoin&>(node));
        case PlanKind::kShippedRows:
            return true;
        case PlanKind::kProjectSet: {
            const auto& rows = static_cast<const PhysicalSetFunction&>(node);
            std::vector<Type> types = node.child().types;
            for (const OutputColumn& column : rows.items[0].columns) types.push_back(column.type);
            if (rows.ordinality) types.push_back({type_oid::kInt8});
            return rows.is_batched() && !rows.items[0].columns.empty() &&
                   same_form(node.types, types);
        }
        case PlanKind::kExchange: {
            const auto& exchange = static_cast<const PhysicalExchange&>(node);
            return is_valid_key_list(exchange.keys, exchange.key_types) &&
                   same_form(node.types, node.child().types);
        }
        default:  // passes its child's rows on
            return same_form(node.types, node.child().types);
    }
}

struct NodeKind {
    PlanKind kind;
    std::size_t children;
    PhysicalPtr (*make)();
};

template <class Node>
PhysicalPtr make_node() {
    return std::make_unique<Node>();
}

constexpr NodeKind kNodes[] = {
    {PlanKind::kScan, 0, make_node<PhysicalScan>},
    {PlanKind::kProject, 1, make_node<PhysicalProject>},
    {PlanKind::kProjectSet, 1, make_node<PhysicalSetFunction>},
    {PlanKind::kFilter, 1, make_node<PhysicalFilter>},
    {PlanKind::kAggregate, 1, make_node<PhysicalAggregate>},
    {PlanKind::kSort, 1, make_node<PhysicalSort>},
    {PlanKind::kHashJoin, 2, make_node<PhysicalHashJoin>},
    {PlanKind::kExchange, 1, make_node<PhysicalExchange>},
    {PlanKind::kShippedRows, 0, make_node<PhysicalShippedRows>},
};

template <class Archive, class Node>
void serialize_details(Archive& archive, Node& node) {
    auto as = [&]<class T>() -> auto& {
        if constexpr (Archive::kReads)
            return static_cast<T&>(node);
        else
            return static_cast<const T&>(node);
    };
    switch (node.kind) {
        case PlanKind::kScan:
            return serialize_scan(archive, as.template operator()<PhysicalScan>());
        case PlanKind::kProject:
            return archive(as.template operator()<PhysicalProject>().exprs);
        case PlanKind::kProjectSet:
            return serialize_set_function(archive, as.template operator()<PhysicalSetFunction>());
        case PlanKind::kFilter:
            return archive(as.template operator()<PhysicalFilter>().conditions);
        case PlanKind::kAggregate: {
            auto& aggregate = as.template operator()<PhysicalAggregate>();
            archive(aggregate.groups);
            return archive.read_aggregates(aggregate.aggregates);
        }
        case PlanKind::kSort:
            return archive(as.template operator()<PhysicalSort>().keys);
        case PlanKind::kHashJoin:
            return serialize_join(archive, as.template operator()<PhysicalHashJoin>(),
                                  node.child(0).types, node.child(1).types);
        case PlanKind::kExchange: {
            auto& exchange = as.template operator()<PhysicalExchange>();
            return archive(exchange.key_types, exchange.keys);
        }
        case PlanKind::kShippedRows:
            return archive(as.template operator()<PhysicalShippedRows>().number);
        default:
            UNREACHABLE();
    }
}

}  // namespace

std::uint64_t relation_digest(const RelationDescriptor& relation) {
    std::uint64_t digest = 0xcbf29ce484222325;  // FNV-1a
    for (char byte : encode_descriptor(relation))
        digest = (digest ^ static_cast<std::uint8_t>(byte)) * 0x100000001b3;
    return digest;
}

void PlanWriter::write(const RelationPtr& relation) {
    (*this)(relation->oid, relation_digest(*relation));
}

void PlanReader::read(RelationPtr& relation) {
    Oid oid = kInvalidOid;
    std::uint64_t digest = 0;
    (*this)(oid, digest);
    if (failed()) return;
    Result<RelationPtr> found = relations_(oid, digest);
    if (!found.ok()) {
        lookup_error_ = found.take_error();
        return fail();
    }
    relation = std::move(*found);
}

void PlanWriter::write_node(const PhysicalNode& node) {
    // Both sides of a colocated join are sent as plans, like the children of other nodes.
    const bool joins = node.kind == PlanKind::kHashJoin &&
                       !static_cast<const PhysicalHashJoin&>(node).is_colocated;
    const bool partitioned = joins && static_cast<const PhysicalHashJoin&>(node).is_partitioned();
    PhysicalShippedRows shipped;
    if (joins) shipped.number = joins_++;
    (*this)(node.kind, node.types, static_cast<std::uint32_t>(node.children.size()));
    for (std::size_t i = 0; i < node.children.size(); ++i) {
        // The right side of a join is sent as rows. For a partitioned join, both sides are fetched as rows.
        const bool comes_as_rows = partitioned || (joins && i == 1);
        if (comes_as_rows) shipped.types = node.child(i).types;
        write_node(comes_as_rows ? shipped : node.child(i));
    }
    serialize_details(*this, node);
}

void PlanReader::read(PhysicalPtr& node) {
    if (++depth_ > kMaxDepth) return fail();
    PlanKind kind{};
    read(kind);
    const auto* known = std::ranges::find(kNodes, kind, &NodeKind::kind);
    if (known == std::end(kNodes)) fail();
    if (failed()) return;
    node = known->make();
    (*this)(node->types, node->children);
    if (node->children.size() != known->children) fail();
    if (failed()) return;
    input_ = known->children == 0 ? &node->types : &node->child().types;
    serialize_details(*this, *node);
    if (!failed() && !is_valid_node(*node)) fail();
    --depth_;
}

ShippedSize shipped_size(const PhysicalNode& root) {
    const bool joins = root.kind == PlanKind::kHashJoin;
    if (root.children.empty() ||
        (joins && static_cast<const PhysicalHashJoin&>(root).is_partitioned()))
        return {};
    ShippedSize size = shipped_size(root.child());
    if (!joins) return size;
    const PhysicalNode& right = root.child(1);
    const ShippedSize more = static_cast<const PhysicalHashJoin&>(root).is_colocated
                                 ? shipped_size(right)
                                 : ShippedSize{right.rows, right.rows * row_bytes(right.types)};
    return {size.rows + more.rows, size.bytes + more.bytes};
}

std::string encode_plan(const PhysicalNode& root, const RuntimeConstants& constants,
                        std::set<std::uint32_t>* parameters) {
    PlanWriter writer;
    writer.constants = &constants;
    writer(kPlanVersion);
    writer.write_node(root);
    if (parameters) *parameters = std::move(writer.parameters);
    return writer.take();
}

Result<PhysicalPtr> decode_plan(std::string_view bytes, const FindRelation& relations,
                                const Catalog* catalog) {
    PlanReader reader(bytes, relations, catalog);
    std::uint8_t version = 0;
    reader(version);
    if (!reader.failed() && version != kPlanVersion)
        return Error(SqlState::kFeatureNotSupported,
                     "plan from another node has an unsupported format version");
    PhysicalPtr root;
    reader(root);
    if (!reader.failed() && (!can_encode_plan(*root) || !find_runtime_constants(*root).empty()))
        reader.fail();
    TRY(reader.finish());
    return root;
}

namespace {

bool can_encode_plan(const Expr& expr) {
    return !any_node(expr, [](const Expr& node) {
        const auto* aggregate = std::get_if<AggregateCall>(&node.payload);
        return !serializable_kind(node.kind) || (aggregate && !aggregate->function->spec->encode);
    });
}

bool can_encode_all(const std::vector<ExprPtr>& exprs) {
    return std::ranges::all_of(exprs, [](const ExprPtr& expr) { return can_encode_plan(*expr); });
}

bool can_encode_conditions(const std::vector<ExprPtr>& conditions) {
    return all_but_runtime_constants(
        conditions, [](const Expr& node) { return serializable_kind(node.kind) != nullptr; });
}

/// No expression may get the reference to a large value, which a scan returns in an unread slot.
bool can_encode_scan(const PhysicalScan& scan) {
    bool reads_reference = std::ranges::any_of(
        scan.unread, [&](std::uint32_t slot) { return slot >= scan.output.size(); });
    for (const ExprPtr& condition : scan.filter)
        walk(*condition, [&](const Expr& node) {
            reads_reference |=
                node.kind == ExprKind::kSlot && std::ranges::count(scan.unread, node.column()) > 0;
        });
    return !scan.search && !reads_reference && can_encode_conditions(scan.filter);
}

bool returns_references(const PhysicalPtr& node) {
    return node->kind == PlanKind::kScan && !static_cast<const PhysicalScan&>(*node).unread.empty();
}

}  // namespace

bool can_encode_plan(const PhysicalNode& node) {
    if (std::ranges::any_of(node.children, returns_references)) return false;
    switch (node.kind) {
        case PlanKind::kScan:
            return can_encode_scan(static_cast<const PhysicalScan&>(node));
        case PlanKind::kProject:
            return can_encode_all(static_cast<const PhysicalProject&>(node).exprs) &&
                   can_encode_plan(node.child());
        case PlanKind::kProjectSet: {
            const auto& rows = static_cast<const PhysicalSetFunction&>(node);
            return rows.is_batched() && can_encode_all(rows.items[0].arguments) &&
                   can_encode_plan(node.child());
        }
        case PlanKind::kFilter:
            return can_encode_conditions(static_cast<const PhysicalFilter&>(node).conditions) &&
                   can_encode_plan(node.child());
        case PlanKind::kAggregate: {
            const auto& aggregate = static_cast<const PhysicalAggregate&>(node);
            return can_encode_all(aggregate.groups) && can_encode_all(aggregate.aggregates) &&
                   can_encode_plan(node.child());
        }
        case PlanKind::kSort: {
            const auto& sort = static_cast<const PhysicalSort&>(node);
            return std::ranges::all_of(
                       sort.keys, [](const SortKey& key) { return can_encode_plan(*key.expr); }) &&
                   can_encode_plan(node.child());
        }
        case PlanKind::kHashJoin: {
            const auto& join = static_cast<const PhysicalHashJoin&>(node);
            return can_encode_all(join.left_keys) && can_encode_all(join.right_keys) &&
                   can_encode_all(join.conditions) && can_encode_plan(join.child()) &&
                   (!(join.is_partitioned() || join.is_colocated) ||
                    can_encode_plan(join.child(1)));
        }
        case PlanKind::kExchange:
            return can_encode_all(static_cast<const PhysicalExchange&>(node).keys) &&
                   can_encode_plan(node.child());
        case PlanKind::kShippedRows:
            return true;
        default:
            return false;
    }
}

}  // namespace aerolith
