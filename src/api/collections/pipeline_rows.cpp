#include "api/collections/pipeline_rows.h"

namespace aerolith::api::collections {

namespace {

constexpr SqlText kEmptyDocumentSql = "'{}'::jsonb";

Sql member_sql(const Sql& object, std::string_view name) {
    return Sql("(").add(object).add(" ->").literal(name).add(")");
}

}  // namespace

Sql with_members(const Sql& object, const MemberSql& members) {
    if (members.empty()) return object;
    Sql sql("aerolith.document_with(");
    sql.add(object);
    for (const auto& [name, value] : members) sql.add(",").literal(name).add(", ").add(value);
    return sql.add(")");
}

PipelineRows PipelineRows::of_collection(const CollectionName& name,
                                         const RelationDescriptor& table) {
    PipelineRows rows(Sql().name(name.schema, name.table), Sql("doc"));
    rows.fields_["_id"] = Sql("to_jsonb(id)");
    rows.break_ties(Sql("id"), true);
    rows.indexes_ = std::make_shared<const IndexedFields>(table);
    return rows;
}

PipelineRows PipelineRows::of_array(const Sql& array) {
    PipelineRows rows(compose("jsonb_array_elements({}) WITH ORDINALITY AS s(doc, o1)", array),
                      Sql("doc"));
    rows.break_ties(Sql("o1"), true);
    return rows;
}

PipelineRows PipelineRows::of_query(const Sql& query, MemberSql fields) {
    PipelineRows rows(compose("({}) AS s", query), Sql(kEmptyDocumentSql));
    rows.fields_ = std::move(fields);
    rows.nest();
    return rows;
}

Sql PipelineRows::field(std::string_view name) const {
    const auto replaced = fields_.find(name);
    return replaced != fields_.end() ? replaced->second : member_sql(document_, name);
}

Sql PipelineRows::value_at(FieldSteps path) const {
    Sql value = field(path[0].name);
    for (const FieldPathStep& step : path.subspan(1)) value = member_sql(value, step.name);
    return value;
}

Sql PipelineRows::document(const pipelines::Dependencies& used) const {
    if (used.has_whole_document) return with_members(document_, fields_);
    const auto is_replaced = [&](const std::string& name) { return fields_.contains(name); };
    if (!used.fields.empty() && std::ranges::none_of(used.fields, is_replaced)) return document_;
    MemberSql members;
    for (const std::string& name : used.fields) members[name] = field(name);
    return with_members(Sql(kEmptyDocumentSql), members);
}

Sql PipelineRows::order_key() const {
    Sql keys;
    for (const OrderKey& key : order_)
        keys.separate(", ").add(key.value).add(key.descending ? Sql(", true") : Sql(", false"));
    return keys.empty() ? Sql("''::bytea") : compose("aerolith.document_order_key({})", keys);
}

void PipelineRows::set(FieldSteps path, Sql value) {
    for (; path.size() > 1; path = path.first(path.size() - 1))
        value = with_members(value_at(path.first(path.size() - 1)),
                             {{std::string(path.back().name), value}});
    fields_[std::string(path[0].name)] = std::move(value);
}

void PipelineRows::replace_document(Sql document) {
    document_ = std::move(document);
    fields_.clear();
    nest();
}

void PipelineRows::sort(const std::vector<OrderKey>& keys) {
    order_.insert(order_.begin(), keys.begin(), keys.end());
    promises_order_ = true;
}

void PipelineRows::break_ties(Sql key, bool is_promised) {
    order_.push_back({std::move(key)});
    promises_order_ |= is_promised;
}

void PipelineRows::slice(std::int64_t skip, std::optional<std::int64_t> limit) {
    Sql query = select(rename_expressions("{}"));
    query.add(order_by());
    if (limit) query.add(" LIMIT ").number(*limit);
    if (skip > 0) query.add(" OFFSET ").number(skip);
    read_from(query);
}

void PipelineRows::nest() {
    read_from(select(rename_expressions("{}")));
}

void PipelineRows::merge_by(const Sql& key, const Sql& aggregate) {
    Sql list = rename_expressions("any_value({})");
    read_from(select(list.add(", ").add(aggregate)).add(" GROUP BY ").add(key));
}

Sql PipelineRows::share(const Sql& name) {
    Sql with = compose("WITH {} AS ({}) ", name, select(rename_expressions("{}")));
    read_from(Sql("SELECT * FROM ").add(name));
    return with;
}

/// Returns a select list of all expressions, each within `pattern`, and replaces them by their column names.
Sql PipelineRows::rename_expressions(SqlText pattern) {
    Sql list;
    const auto rename = [&](Sql& value, const Sql& name) {
        list.separate(", ").add(compose(pattern, value)).add(" AS ").add(name);
        value = name;
    };
    rename(document_, Sql("doc"));
    for (std::int64_t number = 0; auto& member : fields_)
        rename(member.second, Sql("f").number(++number));
    for (std::int64_t number = 0; auto& key : order_) rename(key.value, Sql("o").number(++number));
    for (auto& [name, value] : columns_) rename(value, name);
    return list;
}

void PipelineRows::read_from(const Sql& query) {
    from_ = compose("({}) AS s", query);
    where_ = Sql();
    indexes_.reset();
}

Sql PipelineRows::order_by() const {
    Sql keys;
    for (const OrderKey& key : order_)
        keys.separate(", ").add(key.value).add(key.descending ? Sql(" DESC") : Sql());
    return clause(" ORDER BY ", keys);
}

Sql PipelineRows::select(const Sql& list) const {
    return compose("SELECT {} FROM {}{}", list, from_, clause(" WHERE ", where_));
}

Sql PipelineRows::result() const {
    return select(with_members(document_, fields_)).add(promises_order_ ? order_by() : Sql());
}

Sql PipelineRows::array() const {
    return compose("({})", select(compose("coalesce(aerolith.document_push({}, {}), '[]')",
                                          with_members(document_, fields_), order_key())));
}

}  // namespace aerolith::api::collections
