#include "session/state/concealment.h"

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "ddl/access/maintenance_access.h"
#include "executor/expression/concealed_errors.h"
#include "functions/text/text_functions.h"
#include "session/state/portals.h"
#include "session/state/session_context.h"
#include "session/state/session_log.h"
#include "session/state/session_transaction.h"

namespace aerolith {
namespace {

/// Restores the search path after Concealment::with_trusted_path().
class TrustedPathScope {
  public:
    TrustedPathScope(SessionContext& session, Oid role)
        : session_(session), outer_role_(session.catalog_state().distrust(role)) {}
    TrustedPathScope(const TrustedPathScope&) = delete;

    Status set(const std::string& path) {
        TRY(session_.settings().set(spec_, path, true));
        is_set_ = true;
        session_.catalog_state().resolve_search_path();
        return {};
    }
    ~TrustedPathScope() {
        session_.catalog_state().distrust(outer_role_);
        // A rollback keeps the history of settings from growing with each row.
        if (session_.setting_changes() == changes_ + 1)
            session_.settings().rollback_to(changes_);
        else if (is_set_)
            session_.settings().revert_local(spec_, std::move(outer_path_));
        session_.catalog_state().resolve_search_path();
    }

  private:
    SessionContext& session_;
    const SettingSpec& spec_ = *find_setting("search_path");
    std::string outer_path_ = session_.settings().value("search_path");
    const std::size_t changes_ = session_.setting_changes();
    const Oid outer_role_;
    bool is_set_ = false;
};

bool defines_or_inherits_masks(const RelationDescriptor& table, const Catalog& catalog) {
    return defines_masks(table) ||
           std::ranges::any_of(all_ancestors(table, catalog), [](const RelationPtr& ancestor) {
               return defines_masks(*ancestor);
           });
}

/// Returns whether a maintenance command on the table or index `name`, in any schema, can process `table`.
bool is_maintained_as(std::string_view name, const RelationPtr& table, const Catalog& catalog) {
    const auto has_name = [&](const RelationPtr& each) {
        return each->name == name ||
               std::ranges::any_of(
                   each->indexes, [&](const IndexDescriptor& index) { return index.name == name; });
    };
    return name.starts_with("pg_toast") || has_name(table) ||
           std::ranges::any_of(all_ancestors(*table, catalog), has_name);
}

}  // namespace

Concealment::NameScope Concealment::silent_name_scope() const {
    NameScope scope = session_.search_path();
    scope.push_back(session_.catalog_state().distrusted());
    return scope;
}

Status Concealment::run(const Work& work) {
    const ScopedValue outer(subject_);
    const ScopedValue running(is_running_, true);
    Status done = work();
    if (done.ok() || !subject_) return done;
    return conceal(done.error());
}

Error Concealment::conceal(const Error& failure) {
    if (std::optional<Error> plain = without_values(failure)) return *std::move(plain);
    log_.report(failure.diagnostic(), session_.process().use.text);
    return error(failure.state(), "error message is hidden because table \"{}\" has masked columns",
                 subject_->table->name)
        .severity(failure.diagnostic().severity)
        .hint("The server log has the message.");
}

void Concealment::keep_nearest(std::optional<Subject>& kept, const Subject& other) {
    if (!kept || other.distance < kept->distance) kept = other;
}

void Concealment::note_table(const RelationPtr& table, std::span<const Oid> others) {
    const AccessChecker authority = authority_of(session_);
    const SessionRoles& roles = session_.roles();
    std::vector<Oid> audience{roles.outer_role(), roles.viewer(), session_.current_role()};
    audience.insert(audience.end(), others.begin(), others.end());
    int distance = 0;
    for (const Oid role : audience) {
        ++distance;
        if (role == kInvalidOid || !has_masks(*table, role, authority)) continue;
        // The login role can have prepared objects before SET ROLE.
        const Oid login = roles.session_role();
        const bool is_login_masked =
            authority.belongs_to(login, role) && has_masks(*table, login, authority);
        keep_nearest(subject_,
                     is_login_masked ? Subject{table, login, 0} : Subject{table, role, distance});
        return;
    }
}

void Concealment::note_plan(const PhysicalPlan& plan) {
    if (plan.maskable_targets.empty() || !is_running_) return;
    const Catalog& catalog = session_.catalog();
    if (!defines_masks(catalog)) return;
    for (const Oid oid : plan.maskable_targets)
        if (const RelationPtr table = catalog.relation(oid);
            table && defines_or_inherits_masks(*table, catalog))
            note_table(table, plan.rewriting_roles);
}

void Concealment::note_deferred() {
    if (!subject_) return;
    const std::uint64_t transaction = transaction_.count();
    if (std::exchange(deferred_in_, transaction) != transaction) deferred_.reset();
    keep_nearest(deferred_, *subject_);
}

Status Concealment::run_change(const PhysicalPlan& plan, const Work& work) {
    const auto noted = [&] {
        note_plan(plan);
        return work();
    };
    return run(std::cref(noted));
}

Status Concealment::run_deferred(const Work& work) {
    return run([&] {
        if (deferred_ && deferred_in_ == transaction_.count()) keep_nearest(subject_, *deferred_);
        return work();
    });
}

Status Concealment::run_maintenance(std::span<const std::string_view> names, const Work& work) {
    const auto is_named = [&](const RelationPtr& table) {
        return names.empty() || std::ranges::any_of(names, [&](std::string_view name) {
                   return is_maintained_as(name, table, session_.catalog());
               });
    };
    const auto is_reachable = [&](const RelationDescriptor& table) {
        const Catalog& catalog = session_.catalog();
        const auto owns = [&](const auto& object) {
            return object && authority_of(session_).owns(session_.current_role(), object->owner);
        };
        return may_maintain(table, session_) || owns(catalog.schema(table.schema)) ||
               owns(catalog.find_database(session_.database_name()));
    };
    return run([&] {
        if (defines_masks(session_.catalog()))
            for (const auto& [oid, table] : session_.catalog().relations())
                if (is_named(table) && is_reachable(*table)) note_table(table, {});
        return work();
    });
}

Status Concealment::with_trusted_path(const RelationDescriptor& table, const Work& work) {
    const SchemaDescriptor* schema = session_.catalog().schema(table.schema);
    TrustedPathScope scope(session_, subject_->role);
    TRY(scope.set(schema ? quoted_name(schema->name) + ", public" : "public"));
    const std::uint64_t last_portal = portals_.last_number();
    Status done = work();
    portals_.close_after(last_portal);
    return done;
}

}  // namespace aerolith
