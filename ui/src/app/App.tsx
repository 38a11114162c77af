import { Loaded } from "../components/Loaded";
import { ProblemNotice } from "../components/Notice";
import { useIdentity } from "../state/identity";
import { session } from "../state/session";
import { useStore } from "../state/store";
import { Console } from "./Console";
import { SignInForm, UnmappedCaller } from "./SignIn";
import { Starting } from "./Starting";

export function App() {
  const { token } = useStore(session);
  // It is unknown after each change of the token, so that no data of the previous caller stays on the page.
  const identity = useIdentity(token);
  const { data: caller, problem } = identity;
  if (problem?.code === "starting") return <Starting key={token} problem={problem} />;
  const needsLogin = problem?.status === 401;
  // A proxy can change the caller as well.
  if (caller && caller.role !== "none" && !needsLogin)
    return <Console key={caller.caller + caller.role} caller={caller} problem={problem} />;
  return (
    <main class="entrance">
      <div class="card padded">
        <h1 class="brand">
          <img src="/ui/icon.svg" alt="" /> goakt
        </h1>
        {needsLogin ? (
          <ProblemNotice problem={problem} />
        ) : (
          <Loaded from={identity}>
            {(index) => (
              <>
                <UnmappedCaller caller={index} />
                <SignInForm />
              </>
            )}
          </Loaded>
        )}
      </div>
    </main>
  );
}
