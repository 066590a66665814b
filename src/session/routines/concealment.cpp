#include "session/routines/concealment.h"

#include "catalog/column_masks.h"
#include "ddl/access/maintenance_access.h"
#include "executor/expression/concealed_errors.h"
#include "functions/text/text_functions.h"
#include "session/backend/backend.h"

namespace aerolith {
namespace {

/// Restores the search path after Concealment::with_trusted_path().
class TrustedPathScope {
  public:
    TrustedPathScope(Backend& session, Oid role)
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
    Backend& session_;
    const SettingSpec& spec_ = *find_setting("search_path");
    std::string outer_path_ = session_.settings().value("search_path");
    const std::size_t changes_ = session_.setting_changes();
    const Oid outer_role_;
    bool is_set_ = false;
};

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
    session_.log().report(failure.diagnostic(), session_.process().use.text);
    return error(failure.state(), "error message is hidden because table \"{}\" has masked columns",
                 subject_->table->name)
        .severity(failure.diagnostic().severity)
        .hint("The server log has the message.");
}

bool Concealment::note_table(const RelationPtr& table, std::span<const Oid> others) {
    const AccessChecker authority = authority_of(session_);
    const SessionRoles& roles = session_.roles();
    std::vector<Oid> audience{roles.outer_role(), roles.viewer(), session_.current_role()};
    audience.insert(audience.end(), others.begin(), others.end());
    for (const Oid role : audience) {
        if (role == kInvalidOid || !has_masks(*table, role, authority)) continue;
        // The login role can have prepared objects before SET ROLE.
        const Oid login = roles.session_role();
        const bool is_login_masked =
            authority.belongs_to(login, role) && has_masks(*table, login, authority);
        subject_ = {table, is_login_masked ? login : role};
        return true;
    }
    return false;
}

void Concealment::note_plan(const PhysicalPlan& plan) {
    if (plan.maskable_targets.empty() || !is_running_) return;
    const Catalog& catalog = session_.catalog();
    if (!has_masks_ || has_masks_->first != catalog.number())
        has_masks_.emplace(catalog.number(), defines_masks(catalog));
    if (!has_masks_->second) return;
    for (const Oid oid : plan.maskable_targets)
        if (const RelationPtr table = catalog.relation(oid);
            table && note_table(table, plan.rewriting_roles))
            return;
}

void Concealment::note_deferred() {
    if (!subject_) return;
    deferred_ = subject_;
    deferred_in_ = session_.transaction_state().count();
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
        if (deferred_ && deferred_in_ == session_.transaction_state().count()) subject_ = deferred_;
        return work();
    });
}

Status Concealment::run_maintenance(const Work& work) {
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
                if (is_reachable(*table) && note_table(table, {})) break;
        return work();
    });
}

Status Concealment::with_trusted_path(const RelationDescriptor& table, const Work& work) {
    const SchemaDescriptor* schema = session_.catalog().schema(table.schema);
    TrustedPathScope scope(session_, subject_->role);
    TRY(scope.set(schema ? quoted_name(schema->name) + ", public" : "public"));
    return work();
}

}  // namespace aerolith
