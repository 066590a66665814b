#include "storage/encryption/key_manager.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/node/node_storage.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

std::string_view encryption_state(const Keyring& keyring) {
    if (keyring.newest_key == 0) return "off";
    if (keyring.completed_key == 0) return "encrypting";
    return keyring.completed_key < keyring.newest_key ? "rotating" : "encrypted";
}

}  // namespace

/// Shows this node's encryption at rest.
Status produce_encryption(SystemViewContext& context, RowBuilder& row) {
    const EncryptionStatus status = context.session.storage().encryption().status();
    const Keyring& keyring = status.keyring;
    row.set("state", encryption_state(keyring));
    if (keyring.newest_key == 0) return row.emit();
    row.set("data_key", keyring.newest_key)
        .set("key_created", keyring.key_created - kUnixMicrosAt2000)
        .set("old_keys", keyring.wrapped_keys.size() - 1)
        .set("files_done", status.files_done)
        .set("files", status.files);
    if (context.session.roles().is_superuser()) {
        row.set("master_key", keyring.source);
        if (!status.error.empty()) row.set("error", status.error);
    }
    return row.emit();
}

}  // namespace aerolith
