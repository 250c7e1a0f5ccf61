import{c as r,d as m,e as p,f as t,g as e}from"./chunk-3USYDYL4.js";import"./chunk-FV74ALKJ.js";import"./chunk-TMQVY7AG.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
