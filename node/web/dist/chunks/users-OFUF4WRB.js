import{c as r,d as m,e as p,f as t,g as e}from"./chunk-T4AGFMEC.js";import"./chunk-MHVBAEUB.js";import"./chunk-TTI37GPK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
