#include "ddl/objects/object_kind.h"

#include "ddl/tables/table_parts.h"

namespace aerolith {
namespace {

/// PostgreSQL's kinds that are stored outside the catalog (ddl/subscriptions).
/// DROP IF EXISTS and the filters of event triggers can name them.
constexpr ObjectKind kKindsOutsideCatalog[] = {
    {ast::ObjectType::kSubscription, "SUBSCRIPTION", "subscription"},
};

}  // namespace

std::span<const ObjectKind> object_kinds() {
    static const auto* const all = [] {
        auto* kinds = new std::vector<ObjectKind>(table_object_kinds());
#define AEROLITH_ADD_KINDS(Object, Descriptor, stored) \
    std::ranges::copy(kinds_of(std::type_identity<Descriptor>()), std::back_inserter(*kinds));
        AEROLITH_OBJECT_KINDS(AEROLITH_ADD_KINDS)
#undef AEROLITH_ADD_KINDS
        std::ranges::copy(kKindsOutsideCatalog, std::back_inserter(*kinds));
        return kinds;
    }();
    return *all;
}

const ObjectKind* find_object_kind(ast::ObjectType type) {
    for (const ObjectKind& kind : object_kinds())
        if (kind.type == type) return &kind;
    return nullptr;
}

Status prepare_drop(Oid object, StatementContext& context) {
    decltype(ObjectKind::before_drop) hook = nullptr;
    context.catalog().with_object(object, [&]<class Descriptor>(const Descriptor&) {
        for (const ObjectKind& kind : kinds_of(std::type_identity<Descriptor>()))
            hook = kind.before_drop;
    });
    return hook ? hook(object, context) : Status();
}

Error missing_by_name(const ObjectLookup& lookup) {
    return undefined_object(lookup.kind.words, written_name(lookup.reference.name));
}

Status drop_missing_object(const ObjectLookup& lookup, bool if_exists) {
    Error missing = lookup.kind.missing(lookup);
    // 0A000 reports a built-in object. It exists, so IF EXISTS must not skip it.
    const bool skips = if_exists && missing.state() != SqlState::kFeatureNotSupported;
    return lookup.context.skip_or_fail(skips, std::move(missing));
}

Status report_missing(SqlState state, const std::string& what, bool if_exists,
                      StatementContext& context) {
    return context.skip_or_fail(if_exists, Error(state, what + " does not exist"));
}

}  // namespace aerolith
