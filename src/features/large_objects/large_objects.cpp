#include "copy/server_file.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/objects/large_object.h"
#include "ddl/sharding/operator_statement.h"
#include "features/large_objects/open_large_objects.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

using ObjectArguments = std::vector<Value>;
using OpenObject = OpenLargeObjects::Descriptor;

/// The modes of lo_open(), INV_WRITE and INV_READ. Write mode also allows reading.
constexpr std::int32_t kForWriting = 0x20000, kForReading = 0x40000;
/// The maximum size of one bytea value.
constexpr std::int64_t kMaxRead = (1 << 30) - 5;

Value bytes_value(std::string_view bytes) {
    return Value::of<std::string_view>({type_oid::kBytea}, bytes);
}

bool asks_no_privileges(SessionSettings& settings) {
    return settings.value("lo_compat_privileges") == "on";
}

Status require(const LargeObjectDescriptor& object, Privileges needed, SessionContext& session,
               SessionTransaction& transaction) {
    TRY(transaction.check_not_in_past("use a large object"));
    if (asks_no_privileges(session.settings())) return {};
    constexpr AclKind kKind = AclKind::kLargeObject;
    const Acl acl = effective_acl(object.acl, kKind, object.owner);
    if (authority_of(session).granted(session.current_role(), acl, kKind) & needed) return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied for large object {}",
                 object.oid);
}

Status check_target(std::int64_t target, std::string_view what) {
    if (target >= 0 && target <= LargeObjectStore::kMaxBytes) return {};
    return error(SqlState::kInvalidParameterValue, "invalid large object {} target: {}", what,
                 target);
}

Snapshot seen_by(const OpenObject& open, LargeObjectStore& objects) {
    return open.snapshot ? *open.snapshot : objects.now();
}

Status write_at(Oid object, std::int64_t offset, std::string_view bytes,
                LargeObjectStore& objects) {
    const auto size = static_cast<std::int64_t>(bytes.size());
    if (offset + size > LargeObjectStore::kMaxBytes)
        return error(SqlState::kInvalidParameterValue,
                     "invalid large object write request size: {}", size);
    return objects.write(object, offset, bytes);
}

Result<std::string> read_at(const Snapshot& snapshot, Oid object, std::int64_t offset,
                            std::int64_t size, LargeObjectStore& objects) {
    if (size > kMaxRead)
        return Error(SqlState::kProgramLimitExceeded, "large object read request is too large");
    return objects.read(snapshot, object, offset, size);
}

// --- Objects

Result<Value> lo_creat(StatementContext& session, const ObjectArguments&) {
    TRY(require_writable("lo_creat()", session));
    return oid_value(TRY(LargeObjectStore(session).create(kInvalidOid, session)));
}

Result<Value> lo_create(StatementContext& session, const ObjectArguments& arguments) {
    TRY(require_writable("lo_create()", session));
    return oid_value(TRY(LargeObjectStore(session).create(oid_at(arguments, 0), session)));
}

Result<Value> lo_from_bytea(StatementContext& session, const ObjectArguments& arguments) {
    TRY(require_writable("lo_from_bytea()", session));
    LargeObjectStore objects(session);
    const Oid object = TRY(objects.create(oid_at(arguments, 0), session));
    TRY(objects.write(object, 0, arguments[1].as<std::string_view>()));
    return oid_value(object);
}

Result<Value> lo_unlink(SessionContext& session, OpenLargeObjects& descriptors,
                        const ObjectArguments& arguments) {
    TRY(require_writable("lo_unlink()", session));
    LargeObjectStore objects(session);
    const Oid oid = oid_at(arguments, 0);
    const LargeObjectDescriptor object = TRY(objects.get(objects.now(), oid));
    if (!asks_no_privileges(session.settings())) TRY(require_owner(object, session));
    TRY(objects.erase(oid));
    descriptors.close_object(oid);
    return Value::int4(1);
}

Result<Value> lo_get(SessionContext& session, SessionTransaction& transaction,
                     const ObjectArguments& arguments) {
    LargeObjectStore objects(session);
    const Snapshot snapshot = session.transaction().snapshot();
    const Oid oid = oid_at(arguments, 0);
    const bool is_part = arguments.size() > 1;
    if (is_part && arguments[2].as<std::int32_t>() < 0)
        return Error(SqlState::kInvalidParameterValue, "requested length cannot be negative");
    TRY(require(TRY(objects.get(snapshot, oid)), privilege::kSelect, session, transaction));
    const std::int64_t offset = is_part ? arguments[1].as<std::int64_t>() : 0;
    TRY(check_target(offset, "seek"));
    const std::int64_t size =
        is_part ? arguments[2].as<std::int32_t>() : TRY(objects.size(snapshot, oid));
    return bytes_value(TRY(read_at(snapshot, oid, offset, size, objects)));
}

Result<Value> lo_put(SessionContext& session, SessionTransaction& transaction,
                     const ObjectArguments& arguments) {
    TRY(require_writable("lo_put()", session));
    LargeObjectStore objects(session);
    const Oid oid = oid_at(arguments, 0);
    const auto offset = arguments[1].as<std::int64_t>();
    TRY(require(TRY(objects.get(objects.now(), oid)), privilege::kUpdate, session, transaction));
    TRY(check_target(offset, "seek"));
    TRY(write_at(oid, offset, arguments[2].as<std::string_view>(), objects));
    return void_value();
}

// --- Descriptors

Result<OpenObject*> descriptor_of(OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    return descriptors.find(arguments[0].as<std::int32_t>());
}

Result<OpenObject*> writer_of(OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    OpenObject* open = TRY(descriptor_of(descriptors, arguments));
    if (!open->snapshot) return open;
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "large object descriptor {} was not opened for writing",
                 arguments[0].as<std::int32_t>());
}

Result<Value> lo_open(SessionContext& session, SessionTransaction& transaction,
                      OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    const Oid oid = oid_at(arguments, 0);
    const auto mode = arguments[1].as<std::int32_t>();
    if ((mode & (kForReading | kForWriting)) == 0)
        return error(SqlState::kInvalidParameterValue,
                     "invalid flags for opening a large object: {}", mode);
    LargeObjectStore objects(session);
    OpenObject open{.object = oid, .savepoints = transaction.savepoint_depth()};
    if ((mode & kForWriting) == 0) open.snapshot = session.transaction().snapshot();
    const LargeObjectDescriptor object = TRY(objects.get(seen_by(open, objects), oid));
    TRY(require(object, privilege::kSelect, session, transaction));
    if (!open.snapshot) TRY(require(object, privilege::kUpdate, session, transaction));
    return Value::int4(descriptors.open(open));
}

Result<Value> lo_close(OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    TRY(descriptor_of(descriptors, arguments));
    descriptors.close(arguments[0].as<std::int32_t>());
    return Value::int4(0);
}

Result<Value> loread(CatalogView& session, OpenLargeObjects& descriptors,
                     const ObjectArguments& arguments) {
    OpenObject* open = TRY(descriptor_of(descriptors, arguments));
    LargeObjectStore objects(session);
    const std::string bytes = TRY(read_at(seen_by(*open, objects), open->object, open->position,
                                          arguments[1].as<std::int32_t>(), objects));
    open->position += static_cast<std::int64_t>(bytes.size());
    return bytes_value(bytes);
}

Result<Value> lowrite(CatalogView& session, OpenLargeObjects& descriptors,
                      const ObjectArguments& arguments) {
    TRY(require_writable("lowrite()", session));
    OpenObject* open = TRY(writer_of(descriptors, arguments));
    const auto bytes = arguments[1].as<std::string_view>();
    LargeObjectStore objects(session);
    TRY(write_at(open->object, open->position, bytes, objects));
    open->position += static_cast<std::int64_t>(bytes.size());
    return Value::int4(static_cast<std::int32_t>(bytes.size()));
}

Result<std::int64_t> seek(CatalogView& session, OpenLargeObjects& descriptors,
                          const ObjectArguments& arguments, std::int64_t offset) {
    enum Whence : std::int32_t { kFromStart, kFromHere, kFromEnd };
    OpenObject* open = TRY(descriptor_of(descriptors, arguments));
    const auto whence = arguments[2].as<std::int32_t>();
    std::int64_t from = 0;
    if (whence == kFromHere) {
        from = open->position;
    } else if (whence == kFromEnd) {
        LargeObjectStore objects(session);
        from = TRY(objects.size(seen_by(*open, objects), open->object));
    } else if (whence != kFromStart) {
        return error(SqlState::kInvalidParameterValue, "invalid whence setting: {}", whence);
    }
    std::int64_t target = 0;
    if (__builtin_add_overflow(from, offset, &target)) target = offset;
    TRY(check_target(target, "seek"));
    return open->position = target;
}

/// Converts a position for the 32-bit functions lo_lseek() and lo_tell().
Result<Value> narrow(std::int64_t position, std::string_view function,
                     const ObjectArguments& arguments) {
    if (position <= INT32_MAX) return Value::int4(static_cast<std::int32_t>(position));
    return error(SqlState::kNumericValueOutOfRange,
                 "{} result out of range for large-object descriptor {}", function,
                 arguments[0].as<std::int32_t>());
}

Result<Value> lo_lseek(CatalogView& session, OpenLargeObjects& descriptors,
                       const ObjectArguments& arguments) {
    const std::int64_t position =
        TRY(seek(session, descriptors, arguments, arguments[1].as<std::int32_t>()));
    return narrow(position, "lo_lseek", arguments);
}

Result<Value> lo_lseek64(CatalogView& session, OpenLargeObjects& descriptors,
                         const ObjectArguments& arguments) {
    return Value::int8(TRY(seek(session, descriptors, arguments, arguments[1].as<std::int64_t>())));
}

Result<Value> lo_tell(OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    return narrow(TRY(descriptor_of(descriptors, arguments))->position, "lo_tell", arguments);
}

Result<Value> lo_tell64(OpenLargeObjects& descriptors, const ObjectArguments& arguments) {
    return Value::int8(TRY(descriptor_of(descriptors, arguments))->position);
}

template <class Size>
Result<Value> lo_truncate(CatalogView& session, OpenLargeObjects& descriptors,
                          const ObjectArguments& arguments) {
    const std::int64_t size = arguments[1].as<Size>();
    TRY(require_writable("lo_truncate()", session));
    const OpenObject* open = TRY(writer_of(descriptors, arguments));
    TRY(check_target(size, "truncation"));
    TRY(LargeObjectStore(session).resize(open->object, size));
    return Value::int4(0);
}

// --- Server-side files

constexpr std::int64_t kPiece = 1 << 20;

Error file_error(const Error& cause, std::string_view failed, std::string_view path) {
    return error(cause.state(), "could not {} server file \"{}\": {}", failed, path,
                 system_reason(cause));
}

Result<Value> lo_import(StatementContext& session, const ObjectArguments& arguments) {
    TRY(require_writable("lo_import()", session));
    TRY(check_host_access("import a server file", session));
    const auto path = arguments[0].as<std::string_view>();
    Result<std::unique_ptr<File>> file = open_server_file(path, true);
    if (!file.ok()) return file_error(file.error(), "open", path);
    LargeObjectStore objects(session);
    const Oid object =
        TRY(objects.create(arguments.size() > 1 ? oid_at(arguments, 1) : kInvalidOid, session));
    std::string piece;
    for (std::int64_t at = 0;; at += kPiece) {
        piece.resize(kPiece);
        const Result<std::size_t> size =
            (*file)->pread(piece.data(), piece.size(), static_cast<std::uint64_t>(at));
        if (!size.ok()) return file_error(size.error(), "read", path);
        piece.resize(*size);
        TRY(write_at(object, at, piece, objects));
        if (piece.size() < kPiece) return oid_value(object);
    }
}

Result<Value> lo_export(SessionContext& session, SessionTransaction& transaction,
                        const ObjectArguments& arguments) {
    TRY(check_host_access("export to a server file", session));
    const Oid oid = oid_at(arguments, 0);
    const auto path = arguments[1].as<std::string_view>();
    LargeObjectStore objects(session);
    const Snapshot snapshot = session.transaction().snapshot();
    TRY(require(TRY(objects.get(snapshot, oid)), privilege::kSelect, session, transaction));
    const Result<std::unique_ptr<File>> file = open_server_file(path, false);
    if (!file.ok()) return file_error(file.error(), "create", path);
    for (std::int64_t at = 0;; at += kPiece) {
        const std::string piece = TRY(objects.read(snapshot, oid, at, kPiece));
        const Status written = (*file)->pwrite(piece, static_cast<std::uint64_t>(at));
        if (!written.ok()) return file_error(written.error(), "write", path);
        if (piece.size() < kPiece) return Value::int4(1);
    }
}

constexpr FunctionSpec kLargeObjectCalls[] = {
    in_turn(function(715, "lo_create(oid) -> oid", strict_session_kernel<lo_create>,
                     "Creates an empty large object with the given OID, or with an unused OID if "
                     "the argument is 0.")),
    in_turn(
        function(957, "lo_creat(integer) -> oid", strict_session_kernel<lo_creat>,
                 "Creates an empty large object and returns its OID; the argument is ignored.")),
    in_turn(function(3457, "lo_from_bytea(oid, bytea) -> oid", strict_session_kernel<lo_from_bytea>,
                     "Creates a large object with the given contents.")),
    in_turn(function(964, "lo_unlink(oid) -> integer", strict_session_kernel<lo_unlink>,
                     "Deletes a large object.")),
    in_turn(function(3458, "lo_get(oid) -> bytea", strict_session_kernel<lo_get>,
                     "Reads the entire contents of a large object.")),
    in_turn(
        function(3459, "lo_get(oid, bigint, integer) -> bytea", strict_session_kernel<lo_get>,
                 "Reads the given number of bytes from a large object, starting at an offset.")),
    in_turn(function(3460, "lo_put(oid, bigint, bytea) -> void", strict_session_kernel<lo_put>,
                     "Writes bytes into a large object at an offset.")),
    in_turn(function(
        952, "lo_open(oid, integer) -> integer", strict_session_kernel<lo_open>,
        "Opens a large object and returns a descriptor that is valid until the transaction ends.")),
    in_turn(function(953, "lo_close(integer) -> integer", strict_session_kernel<lo_close>,
                     "Closes a large object descriptor.")),
    in_turn(function(954, "loread(integer, integer) -> bytea", strict_session_kernel<loread>,
                     "Reads up to the given number of bytes from an open large object.")),
    in_turn(function(955, "lowrite(integer, bytea) -> integer", strict_session_kernel<lowrite>,
                     "Writes to an open large object and returns the number of bytes written.")),
    in_turn(function(956, "lo_lseek(integer, integer, integer) -> integer",
                     strict_session_kernel<lo_lseek>,
                     "Changes the read/write position of an open large object.")),
    in_turn(function(3170, "lo_lseek64(integer, bigint, integer) -> bigint",
                     strict_session_kernel<lo_lseek64>,
                     "Changes the read/write position of an open large object.")),
    in_turn(function(958, "lo_tell(integer) -> integer", strict_session_kernel<lo_tell>,
                     "Current read/write position of an open large object.")),
    in_turn(function(3171, "lo_tell64(integer) -> bigint", strict_session_kernel<lo_tell64>,
                     "Current read/write position of an open large object.")),
    in_turn(function(1004, "lo_truncate(integer, integer) -> integer",
                     strict_session_kernel<lo_truncate<std::int32_t>>,
                     "Truncates or extends an open large object to the given size.")),
    in_turn(function(3172, "lo_truncate64(integer, bigint) -> integer",
                     strict_session_kernel<lo_truncate<std::int64_t>>,
                     "Truncates or extends an open large object to the given size.")),
    in_turn(function(764, "lo_import(text) -> oid", strict_session_kernel<lo_import>,
                     "Imports a file on the server as a large object.")),
    in_turn(function(767, "lo_import(text, oid) -> oid", strict_session_kernel<lo_import>,
                     "Imports a file on the server as a large object.")),
    in_turn(function(765, "lo_export(oid, text) -> integer", strict_session_kernel<lo_export>,
                     "Exports a large object to a file on the server.")),
};

}  // namespace

std::span<const FunctionSpec> large_object_calls() {
    return kLargeObjectCalls;
}

}  // namespace aerolith
