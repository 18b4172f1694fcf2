import { GrpcCode, GrpcError } from '@orrery/grpc';
import { storagev1 } from '@orrery/proto';
import { etcdserverpb } from '@orrery/proto/etcd';
import { memberOfPeerUrl } from '../../request-executor/member-urls.ts';
import type { MemberAnswer, MemberRequests } from '../member-requests.ts';
import { identifierOf } from '../translation/identifiers.ts';
import { type Methods, unary } from './method.ts';

const { MemberChangeRequest_Action: Action } = storagev1;

export function clusterService(requests: MemberRequests): Methods {
  const path = '/etcdserverpb.Cluster';
  const pb = etcdserverpb;
  const change = async (ID: string, action: storagev1.MemberChangeRequest_Action, peerUrls: string[] = []) => {
    const member = await memberNamed(requests, ID);
    return membersOf(await requests.ask({ $case: 'memberChange', value: { action, member, peerUrls } }));
  };
  return [
    unary(`${path}/MemberList`, pb.MemberListRequest, pb.MemberListResponse, async ({ linearizable }) =>
      membersOf(await requests.ask({ $case: 'memberList', value: { linearizable } })),
    ),
    unary(`${path}/MemberAdd`, pb.MemberAddRequest, pb.MemberAddResponse, async ({ peerURLs, isLearner }) => {
      const member = memberOfPeerUrl(peerURLs[0] ?? '');
      if (member === undefined)
        throw new GrpcError(GrpcCode.invalidArgument, 'etcdserver: given member URLs are invalid');
      const value = { action: isLearner ? Action.ACTION_ADD_LEARNER : Action.ACTION_ADD, member, peerUrls: peerURLs };
      const { header, members } = membersOf(await requests.ask({ $case: 'memberChange', value }));
      return { header, member: members.find(({ ID }) => ID === identifierOf(member)), members };
    }),
    unary(`${path}/MemberRemove`, pb.MemberRemoveRequest, pb.MemberRemoveResponse, ({ ID }) =>
      change(ID, Action.ACTION_REMOVE),
    ),
    unary(`${path}/MemberPromote`, pb.MemberPromoteRequest, pb.MemberPromoteResponse, ({ ID }) =>
      change(ID, Action.ACTION_PROMOTE),
    ),
    unary(`${path}/MemberUpdate`, pb.MemberUpdateRequest, pb.MemberUpdateResponse, ({ ID, peerURLs }) =>
      change(ID, Action.ACTION_UPDATE, peerURLs),
    ),
  ];
}

/** The name of the member that clients know by this number. Throws `GrpcError`. */
export async function memberNamed(requests: MemberRequests, ID: string): Promise<string> {
  const { value } = await requests.ask({ $case: 'memberList', value: { linearizable: true } });
  const member = value.members.find(({ name }) => identifierOf(name) === ID);
  if (member === undefined) throw new GrpcError(GrpcCode.notFound, 'etcdserver: member not found');
  return member.name;
}

/** A member that has not started yet has no name in etcd's eyes. */
function etcdMember({ name, peerUrls, clientUrls, isLearner, published }: storagev1.Member): etcdserverpb.Member {
  return {
    ID: identifierOf(name),
    name: published ? name : '',
    peerURLs: peerUrls,
    clientURLs: clientUrls,
    isLearner,
  };
}

/** As etcd, without a revision: the response has nothing to do with the store. */
function membersOf({
  value,
  header,
}: MemberAnswer<'memberList'> | MemberAnswer<'memberChange'>): etcdserverpb.MemberListResponse {
  return { header: { ...header, revision: 0 }, members: value.members.map(etcdMember) };
}
