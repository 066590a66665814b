#pragma once

#include <span>

#include "api/sessions/gateway.h"

// The namespace is not called grpc, which would hide that of the library.
namespace aerolith::api::rpc {

/// An authenticated call, as two streams of serialized messages. It is used on its own fiber, which parks while the
/// client is slow.
class Call {
  public:
    virtual ~Call() = default;

    virtual Gateway& gateway() = 0;
    virtual const IdentityPtr& identity() const = 0;
    /// Borrows a session on the first call. It is cancelled together with the call.
    virtual Result<SqlSession*> session() = 0;
    /// Returns the token that the client's deadline, cancellation or disconnection triggers.
    virtual CancelToken& cancel_token() = 0;
    /// Returns the next message. Fails with 08P01 if there is none, and with 54000 above the role's size limits.
    virtual Result<std::string> read() = 0;
    /// Sends a message of a stream. Fails with 08006 if the client has gone.
    virtual Status write(const std::string& message) = 0;
    /// Sets the last response, which is sent after the session has been released.
    virtual void respond(std::string message) = 0;
};

/// A method of a service.
struct Method {
    const char* path;  ///< "/package.Service/Method"
    Status (*handle)(Call&);
    bool has_request_stream = false;
};

/// Returns the methods of collections.proto.
std::span<const Method> collection_methods();

}  // namespace aerolith::api::rpc
