import{b as r,c as m,d as p,e as t,f as e}from"./chunk-LX46PXDP.js";import"./chunk-ULDWOJKL.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
