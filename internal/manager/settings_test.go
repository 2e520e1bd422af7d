package manager

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// managerWithClient has the methods of a manager that the publisher calls.
type managerWithClient struct {
	ctrl.Manager
	api client.Client
}

func (m managerWithClient) GetAPIReader() client.Reader { return m.api }
func (m managerWithClient) GetClient() client.Client    { return m.api }
func (managerWithClient) GetLogger() logr.Logger        { return logr.Discard() }

func settingsConfigMap(data map[string]string) *corev1.ConfigMap {
	return &corev1.ConfigMap{Namespace: "tools", Name: v1alpha1.SettingsName, Data: data}
}

func TestLeaderKeepsItsSettingsPublished(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The defaults of ConnectToDaemons and MaxHeld are not their zero values.
		settings := DefaultSettings()
		settings.ConnectToDaemons = false
		settings.MaxHeld = 0
		settings.GlobalCIDRs = []string{"242.0.0.0/16"}
		stored := settingsConfigMap(map[string]string{v1alpha1.SettingsKey: `{"clusterID": "of-the-last-leader"}`})
		api := fake.NewClientBuilder().WithObjects(stored).Build()
		requirePublished := func() (version string) {
			synctest.Wait()
			published, err := PublishedSettings(t.Context(), api, "tools")
			require.NoError(t, err)
			require.Equal(t, settings, published)
			require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(stored), stored))
			return stored.ResourceVersion
		}

		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		p := &publisher{mgr: managerWithClient{api: api}, namespace: "tools", settings: settings}
		ended := make(chan error, 1)
		go func() { ended <- p.Start(ctx) }()
		version := requirePublished()

		time.Sleep(publishInterval)
		require.Equal(t, version, requirePublished(), "unchanged settings are not written again")

		require.NoError(t, api.Delete(ctx, stored))
		time.Sleep(publishInterval)
		synctest.Wait()
		require.NoError(t, api.Create(ctx, settingsConfigMap(nil)), "an admin applies the installation again")
		time.Sleep(publishInterval)
		requirePublished()

		stop()
		require.NoError(t, <-ended)
	})
}

func TestUnreadableSettingsAreTheDefaultsAndAnError(t *testing.T) {
	malformed := map[string]string{v1alpha1.SettingsKey: `{"migrate": false, "maxHeld": "many"}`}
	for name, tc := range map[string]struct {
		objects []client.Object
		want    string
	}{
		"the ConfigMap is missing": {nil, "read ConfigMap tools/rook-clusterset-settings"},
		"the ConfigMap is empty":   {[]client.Object{settingsConfigMap(nil)}, "the manager has not run yet"},
		"a value is malformed":     {[]client.Object{settingsConfigMap(malformed)}, "read the key settings.json"},
	} {
		t.Run(name, func(t *testing.T) {
			api := fake.NewClientBuilder().WithObjects(tc.objects...).Build()
			settings, err := PublishedSettings(t.Context(), api, "tools")
			require.ErrorContains(t, err, tc.want)
			require.Equal(t, DefaultSettings(), settings)
		})
	}
}
