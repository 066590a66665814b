// Functions that manage encryption at rest on the session's node.
#include "ddl/sharding/operator_statement.h"
#include "runtime/blocking.h"
#include "session/session_function.h"
#include "storage/encryption/key_manager.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

/// Runs `change` off the I/O thread, because fetching a master key blocks.
Result<Value> change_encryption_keys(const std::function<Result<std::uint64_t>()>& change) {
    std::optional<Result<std::uint64_t>> key;
    run_blocking(nullptr, [&](std::atomic<bool>&) { key.emplace(change()); });
    return Value::int8(static_cast<std::int64_t>(TRY(std::move(*key))));
}

Result<Value> set_master_key(SessionContext& session, const std::vector<Value>& arguments) {
    // EXECUTE is not enough: a source can run any program as the server's user.
    if (!session.roles().is_superuser())
        return Error(SqlState::kInsufficientPrivilege, "must be superuser to set the master key");
    const std::string source(arguments[0].as<std::string_view>());
    std::string literal;
    for (const char c : source) literal.append(c == '\'' ? 2 : 1, c);
    TRY(check_host_command(fmt::format("SELECT aerolith.set_master_key('{}')", literal), session));
    return change_encryption_keys(
        [&] { return session.storage().encryption().set_master_key(source); });
}

Result<Value> rotate_data_key(CatalogView& session) {
    return change_encryption_keys([&] { return session.storage().encryption().rotate(); });
}

constexpr FunctionSpec kEncryptionCalls[] = {
    volatile_call<set_master_key>(
        15680, "aerolith.set_master_key(text) -> bigint",
        "Enables encryption at rest on this node, or changes its master key."),
    volatile_call<rotate_data_key>(15681, "aerolith.rotate_data_key() -> bigint",
                                   "Starts re-encrypting this node's files under a new data key."),
};

}  // namespace

std::span<const FunctionSpec> encryption_calls() {
    return kEncryptionCalls;
}

}  // namespace aerolith
