#include "planner/bind/context/symbols.h"

#include "functions/registry.h"
#include "types/type_info.h"

namespace aerolith {

std::vector<BoundColumn> live_columns(std::span<const ColumnDescriptor> columns) {
    std::vector<BoundColumn> live;
    for (const ColumnDescriptor& column : columns)
        if (!column.dropped) live.push_back({column.number, column.name});
    return live;
}

ScopedValue<Symbols::State> Symbols::built_ins_only() {
    static const BoundTree kNoSymbols;
    return replay(kNoSymbols);
}

std::string Symbols::key(Kind kind, std::span<const std::string_view> name,
                         std::span<const Oid> types) const {
    std::string text;
    if (!is_active()) return text;
    text += static_cast<char>(kind);
    for (std::string_view part : name) text.append(part) += '\0';
    for (Oid type : types) text += fmt::format(",{}", type);
    return text;
}

Oid Symbols::find(const std::string& key) const {
    if (!is_replaying()) return kInvalidOid;
    const auto found = state_.tree->objects.find(key);
    return found == state_.tree->objects.end() ? kInvalidOid : found->second;
}

void Symbols::note(const std::string& key, Oid object) {
    if (is_recording()) state_.recorded->objects.emplace(key, object);
}

void Symbols::note_use(ObjectUse use) {
    // Objects below kFirstCatalogType can never be dropped.
    const bool is_own_column = use.object == kOwnRow && use.column > 0;
    if (!is_recording() || (use.object < kFirstCatalogType && !is_own_column)) return;
    std::vector<ObjectUse>& uses = state_.recorded->uses;
    const auto place = std::ranges::lower_bound(uses, use);
    if (place == uses.end() || *place != use) uses.insert(place, use);
}

void Symbols::note_collation(const std::string& name) {
    if (!is_recording()) return;
    std::vector<std::string>& names = state_.recorded->collations;
    const auto place = std::ranges::lower_bound(names, name);
    if (place == names.end() || *place != name) names.insert(place, name);
}

bool Symbols::is_own_row(std::string_view alias) const {
    using enum BoundTree::Kind;
    if (!is_active() || alias.empty()) return false;
    const BoundTree& tree = *state_.tree;
    return tree.kind == kTriggerCondition ||
           ((tree.kind == kCheck || tree.kind == kPolicy) && alias == tree.label);
}

void Symbols::note_columns(const Expr& expr) {
    if (!is_recording()) return;
    walk(expr, [&](const Expr& node) {
        if (node.kind != ExprKind::kColumn) return;
        if (const auto source = sources_.find(node.column()); source != sources_.end())
            note_use(source->second);
    });
}

std::optional<CastSpec> Symbols::find_cast(Oid source, Oid target) {
    if (const CastSpec* built_in = Registry::instance().find_cast(source, target)) return *built_in;
    if (is_active()) {
        for (const BoundCast& cast : state_.tree->casts)
            if (cast.source == source && cast.target == target)
                return CastSpec{source, target, static_cast<CastContext>(cast.context),
                                static_cast<CastMethod>(cast.method), cast.function};
    }
    const CastSpec* cast = is_replaying() ? nullptr : catalog_.cast(source, target);
    if (!cast) return std::nullopt;
    if (is_recording())
        state_.recorded->casts.push_back({source, target, static_cast<char>(cast->context),
                                          static_cast<char>(cast->method), cast->function});
    return *cast;
}

std::string Symbols::schema_name(const RelationDescriptor& relation) {
    if (is_active()) {
        const auto known = state_.tree->schemas.find(relation.oid);
        if (known != state_.tree->schemas.end()) return known->second;
    }
    const SchemaDescriptor* schema = catalog_.schema(relation.schema);
    std::string name = schema ? schema->name : std::string();
    if (is_recording()) state_.recorded->schemas.emplace(relation.oid, name);
    return name;
}

std::string_view Symbols::own_table_name(const RelationDescriptor& table) const {
    return is_active() ? state_.tree->label : table.name;
}

Symbols::RowOwner Symbols::owner_of(Oid type) const {
    type = base_type({type}).oid;
    if (type < kFirstUserOid) return {};
    if (const TypePtr composite = catalog_.types().find(type))
        return {composite->relation, composite->attributes};
    if (const RelationPtr relation = catalog_.relation_of_type(type))
        return {relation->oid, relation->columns};
    return {};
}

const std::vector<BoundColumn>* Symbols::row_of(Oid owner) const {
    if (!is_replaying()) return nullptr;
    const auto found = state_.tree->rows.find(owner);
    return found == state_.tree->rows.end() ? nullptr : &found->second;
}

void Symbols::note_row(const RowOwner& owner) {
    if (is_recording() && !state_.recorded->rows.contains(owner.oid))
        state_.recorded->rows.emplace(owner.oid, live_columns(owner.columns));
}

void Symbols::name_columns(ScopeTable& table, Oid owner, std::span<const BoundColumn> present,
                           std::size_t first) {
    const std::span columns = std::span(table.columns).subspan(first, present.size());
    if (is_recording()) {
        std::vector<BoundColumn> row;
        for (std::size_t i = 0; i < present.size(); ++i) {
            if (present[i].number <= 0) continue;
            row.push_back(present[i]);
            sources_[columns[i].id] = {owner, present[i].number};
        }
        state_.recorded->rows.emplace(owner, std::move(row));
    }
    const std::vector<BoundColumn>* row = row_of(owner);
    if (!row) return;
    const auto added_before =
        std::ranges::count_if(std::span(table.columns).first(first), &ScopeColumn::is_added);
    const std::size_t offset =
        first - static_cast<std::size_t>(added_before) + table.dropped.size();
    std::map<std::int16_t, const BoundColumn*> unmatched;
    for (const BoundColumn& column : *row) unmatched.emplace(column.number, &column);
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (present[i].number <= 0) continue;
        const auto known = unmatched.extract(present[i].number);
        columns[i].in_star = !known.empty();
        columns[i].catalog_name = present[i].name;
        columns[i].name = known ? known.mapped()->name : std::string();
    }
    for (const auto& [number, column] : unmatched)
        table.dropped.insert(offset + static_cast<std::size_t>(column - row->data()));
}

void Symbols::name_fields(ScopeTable& table, Oid type, std::size_t first) {
    if (!is_active()) return;
    if (const RowOwner owner = owner_of(type); owner.oid != kInvalidOid)
        name_columns(table, owner.oid, live_columns(owner.columns), first);
}

const ColumnDescriptor* Symbols::find_in(const RowOwner& owner, std::string_view name) {
    note_row(owner);
    std::int16_t number = 0;
    if (const std::vector<BoundColumn>* row = row_of(owner.oid)) {
        const auto known = std::ranges::find(*row, name, &BoundColumn::name);
        if (known == row->end()) return nullptr;
        number = known->number;
    }
    for (const ColumnDescriptor& column : owner.columns) {
        if (column.dropped || (number != 0 ? column.number != number : column.name != name))
            continue;
        note_use({owner.oid, column.number});
        return &column;
    }
    return nullptr;
}

const ColumnDescriptor* Symbols::find_column(const RelationDescriptor& table,
                                             std::string_view name) {
    return find_in({table.oid, table.columns}, name);
}

std::string_view Symbols::field_name(Oid type, std::string_view name) {
    const RowOwner owner = is_active() ? owner_of(type) : RowOwner();
    if (owner.oid == kInvalidOid) return name;
    if (const ColumnDescriptor* field = find_in(owner, name)) return field->name;
    // Do not match a field that was given this name after the tree was created.
    return is_replaying() ? std::string_view() : name;
}

std::vector<std::ptrdiff_t> Symbols::field_positions(Oid type) {
    const RowOwner owner = is_active() ? owner_of(type) : RowOwner();
    if (owner.oid == kInvalidOid) return {};
    note_row(owner);
    const std::vector<BoundColumn>* row = row_of(owner.oid);
    if (!row) return {};
    std::vector<std::ptrdiff_t> positions;
    for (const BoundColumn& field : live_columns(owner.columns)) {
        const auto known = std::ranges::find(*row, field.number, &BoundColumn::number);
        positions.push_back(known == row->end() ? -1 : known - row->begin());
    }
    return positions;
}

std::vector<std::string> Symbols::field_names(Oid type) {
    const RowOwner owner = is_active() ? owner_of(type) : RowOwner();
    std::vector<std::string> names;
    if (owner.oid == kInvalidOid) return names;
    note_row(owner);
    const std::vector<BoundColumn> present = live_columns(owner.columns);
    const std::vector<BoundColumn>* recorded = row_of(owner.oid);
    const std::vector<BoundColumn>& row = recorded ? *recorded : present;
    for (const BoundColumn& field : present) {
        note_use({owner.oid, field.number});
        const auto known = std::ranges::find(row, field.number, &BoundColumn::number);
        names.push_back(known == row.end() ? std::string() : known->name);
    }
    return names;
}

}  // namespace aerolith
