#pragma once

#include <grpcpp/server_context.h>
#include <grpcpp/support/server_callback.h>

#include "api/grpc/call.h"
#include "api/grpc/connection_table.h"
#include "common/fair_share.h"

namespace aerolith::api::rpc {

/// The state that the calls of a server share.
struct CallHost {
    Gateway& gateway;
    std::chrono::seconds timeout;  ///< for a stalled client
    int max_calls = 0;
    bool is_encrypted = false;
    std::atomic<int> calls{0};
    SharedResource places{};  ///< the authenticated calls, by role
    ConnectionTable connections{};
};

using RawReactor = grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer>;

/// Runs `method` on a new fiber. The result deletes itself when the call has ended.
RawReactor* start_call(const Method& method, grpc::CallbackServerContext& context, CallHost& host);

}  // namespace aerolith::api::rpc
