import{c as r,d as m,e as p,f as t,g as e}from"./chunk-NGHS5EWL.js";import"./chunk-EJ634NPT.js";import"./chunk-QFOMGNGL.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
