#include "session/state/concealment.h"

#include "catalog/exits.h"
#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "executor/expression/concealed_errors.h"
#include "functions/text/text_functions.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/masks/row_receivers.h"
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

/// Removes the elements that are appended to a vector during its lifetime.
template <class T>
class ScopedAppends {
  public:
    explicit ScopedAppends(std::vector<T>& list) : list_(list), size_(list.size()) {}
    ScopedAppends(const ScopedAppends&) = delete;
    ~ScopedAppends() { list_.resize(size_); }

  private:
    std::vector<T>& list_;
    const std::size_t size_;
};

bool defines_or_inherits_masks(const RelationDescriptor& table, const Catalog& catalog) {
    return defines_masks(table) ||
           std::ranges::any_of(all_ancestors(table, catalog), [](const RelationPtr& ancestor) {
               return defines_masks(*ancestor);
           });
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
    const ScopedAppends changed(changed_);
    const ScopedAppends scanned(scanned_);
    Status done = work();
    if (done.ok()) return done;
    if (subject_) return conceal(done.error());
    // Returns before anything is allocated, which would replace the error of a cancelled statement.
    if (done.error().reason() != ErrorReason::kRaised && is_operational_failure(done.error()))
        return done;
    const bool is_safe = without_values(done.error()).has_value();
    if (!is_safe || !done.error().diagnostic().detail.empty())
        TRY(report(ValueExit::kError, is_safe));
    return done;
}

Status Concealment::report(ValueExit exit, bool has_safe_message) {
    std::vector<Disclosure> quoted;
    for (const RelationPtr& table : scanned_) quoted.push_back({exit, table});
    // admits_detail() has reported the details of a change.
    for (const Oid oid : has_safe_message ? std::span<Oid>() : std::span(changed_)) {
        const RelationPtr table = session_.catalog().relation(oid);
        if (!table) continue;
        std::set<std::int16_t> inputs;
        const BindEnvironment environment = session_.bind_environment();
        for (const auto& [name, tree] : written_row_expressions(*table, session_.catalog()))
            for (const std::int16_t column : RowInputs(*table, environment).of(tree))
                inputs.insert(column);
        quoted.push_back({exit, table, std::move(inputs)});
    }
    return session_.report_disclosures(quoted);
}

bool Concealment::admits_detail(Oid relation, std::span<const std::int16_t> columns) {
    if (!session_.roles().may_show(relation, columns)) return false;
    Disclosure detail{ValueExit::kError, session_.catalog().relation(relation)};
    if (!detail.table) return true;
    // 0 stands for an expression, whose inputs are not known here.
    if (std::ranges::count(columns, 0) == 0) detail.columns.emplace(columns.begin(), columns.end());
    return session_.report_disclosures({&detail, 1}).ok();
}

bool Concealment::admits_notice(const Diagnostic& notice) {
    if (is_silent()) return false;
    if (changed_.empty() && scanned_.empty()) return true;
    // VERBOSE quotes no value, and a function that imitates it has a record of its arguments. report() itself can cause
    // notices without values.
    if (notice.severity == Severity::kInfo || notice.reason == ErrorReason::kWithoutValues)
        return true;
    return report(ValueExit::kNotice, false).ok();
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
    if (plan.written_tables.empty() || !is_running_) return;
    // The action of a foreign key runs once for each row.
    if (std::ranges::search(changed_, plan.written_tables).empty())
        changed_.insert(changed_.end(), plan.written_tables.begin(), plan.written_tables.end());
    const Catalog& catalog = session_.catalog();
    if (!defines_masks(catalog)) return;
    for (const Oid oid : plan.written_tables)
        if (const RelationPtr table = catalog.relation(oid);
            table && defines_or_inherits_masks(*table, catalog))
            note_table(table, plan.rewriting_roles);
}

void Concealment::note_scanned(const RelationPtr& table) {
    if (!is_running_ || !table->has_rows()) return;
    if (scanned_.empty() || scanned_.back()->oid != table->oid) scanned_.push_back(table);
    note_table(table, {});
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
